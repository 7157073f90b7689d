/**
 * A scripted month of real runs, the last an audit: `node bench/morning/month.mjs NEW-FOLDER`. Only `nights.json` passes from night to night.
 * A loss arrives, is accepted, fixed and closed, and returns. A crash arrives, and shows every third night.
 */
import { repository } from './repository.mjs';

const { write, commit, ordeal } = repository(process.argv[2], 'os.environ.get("UNLUCKY")');
for (const fault of ['kill', 'pause'])
  write(
    `${fault}.yaml`,
    `hypothesis: It survives.\nsteps: [wait: 1s, {fault: ${fault}, target: one, for: 200ms}, wait: 1m]\n`,
  );
const cases = 'time-limit: 2500ms\nmatrix: {fault: [./kill.yaml, ./pause.yaml]}';
write('ordeal.yaml', `bin: python3 store.py\nnodes: 1\nworkload: lin-kv\nrate: 100\n${cases}\n`);
const changes = new Map([
  [4, ['tail', 'Skip the tail of the log on recovery']],
  [15, ['tail crash-lease', 'Renew the lease after a pause']],
  [19, ['crash-lease', 'Replay the whole log']],
  [29, ['tail crash-lease', 'Speed up recovery']],
]);
const chores = new Map([
  [5, 'accept night-5 --name lost-tail --owner storage --jobs 3'],
  [20, 'close lost-tail --from .'],
]);
/** Each status holds from its night on. */
const loss = { 4: 'new', 5: 'still failing', 6: 'known', 19: 'not seen', 20: 'fixed', 29: 'returned' };
const crash = { 15: 'new', 16: 'not seen', 18: 'rare' };
const statusIn = (night, story) => Object.entries(story).findLast(([from]) => from <= night)?.[1];

const commits = [];
let right = 0;
for (let night = 1; night <= 30; night++) {
  const [bugs, subject = `Tidy up, part ${night}`] = changes.get(night) ?? [];
  if (bugs) write('bugs', bugs);
  commits[night] = commit(subject);
  const variables = { DAYS_AGO: 30 - night, UNLUCKY: night % 3 === 0 ? 'yes' : '' };
  const test = night < 30 ? 'run' : 'audit --fault kill --fault pause -w lin-kv --for 1m';
  const output = `--out night-${night} --nights nights.json --json --reporter html=night-${night}.html`;
  const { stdout, stderr } = ordeal(`${test} --seed ${night} ${output}`, variables);
  write(`night-${night}.txt`, stderr);
  const { overview } = JSON.parse(stdout);
  const got = overview.bugs.map(({ status, first }) => `${status} since ${commits.indexOf(first?.commit)}`).toSorted();
  const expected = [loss, crash]
    .filter(story => statusIn(night, story))
    .map(story => `${statusIn(night, story)} since ${Object.keys(story)[0]}`)
    .toSorted();
  const isRight = got.join() === expected.join();
  right += Number(isRight);
  console.log(
    `night ${night}: ${got.join(', ') || 'no bugs'}${isRight ? '' : `; WRONG, expected ${expected.join(', ')}`}`,
  );
  if (chores.has(night)) console.log(ordeal(chores.get(night), variables).stdout);
}
console.log(`${right} of 30 mornings were right`);
process.exitCode = right === 30 ? 0 : 1;
