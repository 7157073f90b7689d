/**
 * Settings of every client that speaks SQL. The password is none of them, because settings are stored and shown.
 */
import { z } from 'zod';
import { keepSecret } from '../../base/secrets/secrets.ts';

const passwordVariable = 'ORDEAL_PASSWORD';

const number = z.string().regex(/^\d{1,5}$/, 'must be an integer, such as 10');

export const sqlSettings = {
  lock: z
    .enum(['none', 'for-update'])
    .default('none')
    .describe('what a transaction does to the rows that it reads; for-update: it locks them (SELECT ... FOR UPDATE)'),
  pause: number
    .default('3')
    .describe('maximum delay in milliseconds after each access, so that transactions interleave'),
  rollbacks: number.default('5').describe('percentage of transactions that are deliberately rolled back'),
  user: z
    .string()
    .default('')
    .describe(
      `the name of the user, whose password is taken from the variable ${passwordVariable}; empty: the administrator, without a password`,
    ),
  database: z
    .string()
    .default('')
    .describe('an existing database, in which the tables are created; empty: the default database'),
};
export type SqlSettings = z.output<z.ZodObject<typeof sqlSettings>>;

/** From the environment. The administrator of a store that ordeal starts has none, and would be refused with one. */
export function passwordOf(user: string): string {
  if (!user) return '';
  const password = process.env[passwordVariable] ?? '';
  keepSecret(passwordVariable, password);
  return password;
}
