/**
 * Reads a JSON report of Vitest: `node .ci/test-results.mjs REPORT FOLDER`.
 *
 * Prints the numbers of passed and failed tests, and appends to the files `failures` and `durations` in the folder.
 * A skipped test counts as failed.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const [path, folder] = process.argv.slice(2);
const report = JSON.parse(readFileSync(path, 'utf8'));
const append = (name, text) => appendFileSync(join(folder, name), `${text}\n`);

const skipped = report.numPendingTests + (report.numTodoTests ?? 0);
if (skipped > 0) append('failures', `${skipped} tests were skipped, which is forbidden here`);
for (const { name, message, startTime, endTime, assertionResults } of report.testResults) {
  const file = relative('.', name);
  append('durations', `${((endTime - startTime) / 1000).toFixed(1).padStart(7)} s  ${file}`);
  if (message) append('failures', `-- ${file}: ${message}`);
  for (const { status, fullName, failureMessages } of assertionResults) {
    if (status === 'failed')
      append('failures', `-- ${file}: ${fullName}\n${failureMessages.join('\n').slice(0, 4000)}`);
  }
}
console.log(`${report.numPassedTests} ${report.numFailedTests + skipped}`);
