/**
 * Reproduces each bug without ordeal. Fails unless the buggy release shows a symptom and the fixed one does not.
 *
 *     bench/unseen/build.sh programs && node bench/unseen/reproduce.mjs [NAME...]
 */
import { bugs } from './bugs.mjs';
import { freePort, Server } from './reproduce/server.mjs';

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(bugs);
for (const name of names) {
  if (!Object.hasOwn(bugs, name)) throw new Error(`no bug is called ${name}`);
  const { store, buggy, fixed } = bugs[name];
  const { reproduce } = await import(`./reproduce/${store}.mjs`);
  for (const version of [buggy, fixed]) {
    const server = new Server(`${store}-${version}`, await freePort());
    const symptom = await reproduce(server).finally(() => server.remove());
    console.log(`${store} ${version}: ${symptom ?? 'correct'}`);
    if (Boolean(symptom) !== (version === buggy)) process.exitCode = 1;
  }
}
