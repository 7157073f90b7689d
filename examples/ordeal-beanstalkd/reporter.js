/** @type {import('ordeal').Reporter} */
export const tap = {
  name: 'tap',
  summary: 'the Test Anything Protocol, one test per run',
  defaultFile: 'ordeal.tap',
  report({ runs, problems = [] }, { write }) {
    const lines = [...runs, ...problems].map(
      ({ asExpected, name, title }, index) => `${asExpected ? 'ok' : 'not ok'} ${index + 1} - ${name}: ${title}`,
    );
    write(['TAP version 13', `1..${lines.length}`, ...lines, ''].join('\n'));
  },
};
