// A checker with a bug that strikes once, so that a run ends in an error and is retried.
import { existsSync, writeFileSync } from 'node:fs';

// oxlint-disable-next-line import/no-default-export -- a configuration loads it
export default {
  name: 'throws-once',
  summary: 'throws the first time',
  check() {
    if (existsSync('thrown')) return { checker: 'throws-once', validity: 'valid', summary: 'no error', stats: {} };
    writeFileSync('thrown', '');
    throw new Error('a bug');
  },
};
