/** Test files share their process, so the variables that one of them sets must not reach the next. */
import { afterAll } from 'vitest';

const original = { ...process.env };

afterAll(() => {
  for (const name of Object.keys(process.env)) if (!(name in original)) delete process.env[name];
  Object.assign(process.env, original);
});
