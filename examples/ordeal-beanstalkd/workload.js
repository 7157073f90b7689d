/** Clients put jobs, and peek at jobs by their ids. No job is ever deleted, so each must stay under the id that it got. */
import { generate } from 'ordeal';

/** @type {import('ordeal').Checker} */
const jobsStay = {
  name: 'jobs-stay',
  summary: 'an acknowledged job is found under its id, and no other job gets that id',
  check({ operations }) {
    const succeeded = [...operations].filter(({ outcome }) => outcome === 'ok');
    const puts = new Map();
    const anomalies = [];
    let checked = 0;
    for (const operation of succeeded) {
      const [id, body] =
        operation.f === 'put' ? [operation.output, operation.input] : [operation.input, operation.output];
      const put = puts.get(id);
      if (!put && operation.f === 'put') puts.set(id, operation);
      if (!put || (operation.f === 'peek' && operation.call < put.return)) continue;
      checked++;
      if (body === put.input) continue;
      const explanation = `job ${id} was acknowledged with the body ${put.input}, but later had ${body}`;
      const title = 'A job was lost';
      anomalies.push({
        kind: 'lost-job',
        key: id,
        signature: 'lost-job',
        title,
        explanation,
        operations: [put.id, operation.id],
      });
    }
    const result = {
      checker: 'jobs-stay',
      stats: { checked },
      summary: `${anomalies.length} of ${checked} checks found a lost job`,
    };
    if (checked === 0) return { ...result, validity: 'unknown', reason: 'no-data', detail: 'no job was read back' };
    return anomalies.length > 0 ? { ...result, validity: 'invalid', anomalies } : { ...result, validity: 'valid' };
  },
};

const peek = id => ({ f: 'peek', key: null, value: id });

/** @type {import('ordeal').Workload} */
export const jobs = {
  name: 'jobs',
  summary: 'puts jobs and peeks at them; each must stay under its id',
  functions: ['put', 'peek'],
  readFunctions: ['peek'],
  answers: 'other',
  model: null,
  checkers: ['jobs-stay'],
  ownCheckers: [jobsStay],
  audit: { rank: 1 },
  main: ({ random }) =>
    generate(index => {
      // Ids count up from 1, so this is one of the latest jobs.
      const recent = Math.floor(index / 2) - random.fork(index).integer(0, 50);
      return index % 2 === 0 ? { f: 'put', key: null, value: index } : peek(Math.max(1, recent));
    }),
  finalReads: () => [peek(1)],
  readOn: (read, body) => (body === null ? null : peek(read.value + 1)),
};
