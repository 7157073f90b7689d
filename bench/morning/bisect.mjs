/**
 * Ten bisections of 30 commits: `node bench/morning/bisect.mjs NEW-FOLDER`. A crash shows in a third of the runs, by chance.
 * Each trial has another culprit, and a commit that does not build where the search begins.
 */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { repository } from './repository.mjs';

const culprits = [1, 4, 7, 10, 13, 18, 21, 24, 27, 30];
const broken = 15;
mkdirSync(process.argv[2]);

let found = 0;
for (const culprit of culprits) {
  const { write, commit, ordeal } = repository(join(process.argv[2], String(culprit)), 'random.random() < 1 / 3');
  write(
    'pause.yaml',
    'hypothesis: A node survives a pause.\nsteps: [wait: 300ms, {fault: pause, target: one, for: 200ms}, wait: 1m]\n',
  );
  const commits = Array.from({ length: 31 }, (_, at) => {
    write('bugs', at >= culprit ? 'crash-lease' : '');
    write('build.sh', `exit ${Number(at === broken)}`);
    return commit(`Change ${at}`);
  });
  const bugs = `--known-bugs ${resolve(process.argv[2], String(culprits[0]), 'ordeal-bugs')}`;
  if (culprit === culprits[0]) {
    for (let run = 0; run < 50; run++) if (ordeal('run --fault ./pause.yaml --time-limit 1500ms').status === 1) break;
    console.log(ordeal('accept --name crash --jobs 3').stdout);
  }
  const began = performance.now();
  const { stdout, stderr } = ordeal(
    `bisect crash ordeal.yaml ${bugs} --good ${commits[0]} --build sh<build.sh --jobs 3 --json`,
  );
  write('bisect.log', stderr);
  const { suspects, confidence, tested } = JSON.parse(stdout);
  found += Number(suspects.join() === commits[culprit]);
  const runs = tested.reduce((total, { shown, clean }) => total + shown + clean, 0);
  const seconds = Math.round((performance.now() - began) / 1000);
  const skipped = tested.filter(({ obstacle }) => obstacle).length;
  console.log(
    JSON.stringify({
      culprit,
      suspects: suspects.map(each => commits.indexOf(each)),
      confidence,
      runs,
      skipped,
      seconds,
    }),
  );
}
console.log(`${found} of ${culprits.length} found`);
