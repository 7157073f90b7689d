/**
 * Leaves its streams to an echo node and exits with 0: `daemon.mjs group|session early|late`. The echo node stays in the process
 * group or gets a session of its own. `late`: it exits only on SIGUSR2.
 */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const [where, when, ...rest] = process.argv.slice(2);
const echo = fileURLToPath(new URL('stubborn.mjs', import.meta.url));
process.on('SIGUSR2', () => process.exit(0));
spawn(process.execPath, [echo, ...rest], { stdio: 'inherit', detached: where === 'session' });
if (when === 'early') process.exit(0);
