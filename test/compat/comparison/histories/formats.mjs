/** The formats of histories. `records` turns operations into the objects of a file, and `text` writes those. */
import { createHash } from 'node:crypto';

const nodes = ['n1', 'n2', 'n3'];
const byTime = events => events.filter(({ time }) => time !== undefined).toSorted((a, b) => a.time - b.time);
const lines = write => records => records.map(record => `${write(record)}\n`).join('');
const jsonLines = lines(JSON.stringify);

function nativeRecords(operations, header) {
  const fault = { id: 1, kind: 'pause', targets: ['n1'], description: 'n1', forgets: 'nothing' };
  const attempts = nodes.map(node => ({ node, result: 'ok', count: 1, elapsed: 1, exchange: 'ok' }));
  const probe = { status: 'probed', visibility: 'every-node', serving: nodes, readFunctions: ['read'] };
  const phases = { start: 0, main: 1, heal: 1260, settle: 1270, 'final-reads': 1280, liveness: 2000, stop: 2020 };
  const events = byTime([
    ...Object.entries(phases).map(([name, time]) => ({ time, type: 'phase', name })),
    { time: 2, type: 'role', node: 'n1', leads: true },
    { time: 310, type: 'fault', phase: 'begin', fault },
    { time: 610, type: 'fault', phase: 'end', fault: { ...fault, tookEffect: true } },
    ...nodes.map(node => ({ time: 1990, type: 'replica', node, state: {} })).filter(() => header.workload === 'lin-kv'),
    { time: 2010, type: 'liveness', probe: { ...probe, writes: attempts, checks: attempts } },
    ...operations.flatMap(({ process, f, key, value, type, output, call, return: end }) => [
      { time: call, process, type: 'invoke', f, key, value, node: nodes[process % 3] },
      { time: end, process, type, value: output },
    ]),
  ]);
  return [
    { ...header, system: 'store', seed: '1', nodes, startedAt: '2026-01-01T00:00:00.000Z' },
    ...events.map((event, index) => ({ index, ...event, time: event.time * 1e6 })),
  ];
}

function nativeText(records) {
  const text = jsonLines(records);
  return text + jsonLines([{ events: records.length - 1, digest: createHash('sha256').update(text).digest('hex') }]);
}

function plainEvents(operations) {
  return byTime(
    operations.flatMap(({ process, f, key, value, type, output = value, call, return: end, isFinal }) => {
      const common = { process, f, ...(key !== null && { key }), ...(isFinal && { 'final?': true }) };
      return [
        { type: 'invoke', ...common, value, time: call },
        { type, ...common, value: output, time: end },
      ];
    }),
  );
}

function jepsenEvents(operations) {
  const nemesis = Object.entries({ start: 310, stop: 610 }).flatMap(([f, time]) =>
    [time, time + 1].map(each => ({ type: 'info', process: 'nemesis', f, value: null, time: each })),
  );
  return byTime([...plainEvents(operations), ...nemesis]).map(({ key, value, ...event }, index) => ({
    ...event,
    value: key === undefined ? value : [key, value],
    index,
  }));
}

function rows(operations) {
  return operations.map(({ process, f, key, value, output, type, call, return: end }) => ({
    process,
    f,
    ...(key !== null && { key }),
    input: value,
    output,
    status: end && type,
    call,
    return: end,
  }));
}

function edn(value) {
  if (value === null || value === undefined) return 'nil';
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value !== 'object')
    return typeof value === 'string' && /^[a-z]\S*$/.test(value) ? `:${value}` : JSON.stringify(value);
  const entries = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{${entries.map(([key, each]) => `${/^\d/.test(key) ? key : edn(key)} ${edn(each)}`).join(', ')}}`;
}

function csv(records) {
  const columns = [...new Set(records.flatMap(Object.keys))];
  const cell = value =>
    typeof value === 'object' && value ? `"${JSON.stringify(value).replaceAll('"', '""')}"` : value;
  return lines(row => row.map(cell).join(','))([columns, ...records.map(record => columns.map(name => record[name]))]);
}

function logLine({ process, type, f, value, error }) {
  return [process, type, f, value, ...(error === undefined ? [] : [error])].map(edn).join('\t');
}

export const formats = {
  'native.jsonl': { records: nativeRecords, text: nativeText },
  'events.jsonl': { records: plainEvents, text: jsonLines },
  'rows.jsonl': { records: rows, text: jsonLines },
  'rows.csv': { records: rows, text: csv },
  'jepsen.edn': { records: jepsenEvents, text: lines(edn) },
  'jepsen.json': {
    records: jepsenEvents,
    text: records => `[\n${records.map(each => JSON.stringify(each)).join(',\n')}\n]\n`,
  },
  'jepsen.txt': { records: jepsenEvents, text: lines(logLine) },
};
