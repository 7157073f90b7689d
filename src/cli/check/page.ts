/**
 * `ordeal check --report`: the page of one history.
 */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { OrdealError } from '../../base/errors.ts';
import { readBlocks } from '../../history/read/blocks.ts';
import type { Verdict } from '../../outcome/verdict.ts';
import { fileName, readHistory } from '../../history/read/read.ts';
import type { Judgement, Reading } from '../../judge/judging.ts';
import { ordealCommand } from '../../report/commands.ts';
import { requireWritable } from '../../report/page/page.ts';
import { historyReport } from '../../report/report.ts';
import { writePage } from '../../report/run-report/run-report.ts';
import { refuseOverwriting } from '../reading.ts';
import { temporaryFolder } from '../temporary-folder.ts';

export interface HistoryPage extends Disposable {
  /** The history. Standard input is kept in a file, because it can be read only once and the page reads it again. */
  readonly file: string;
  /** Returns a line that says where the page is, or why there is none: the verdict does not depend on it. */
  write(judgement: Judgement, verdict: Verdict, reading: Reading): string;
}

/** Finds out before the work whether the page can be written. Errors: `ONE_REPORT`, `OUTPUT_IS_INPUT`, `CANNOT_WRITE_REPORT`. */
export function preparePage(path: string, [name = '', ...others]: readonly string[]): HistoryPage {
  if (others.length > 0) {
    throw new OrdealError('--report takes a single history', {
      code: 'ONE_REPORT',
      hint: 'run the command once per history',
    });
  }
  refuseOverwriting({ history: name, out: path });
  requireWritable(path);
  const kept = name === '-' ? temporaryFolder('check') : null;
  const file = kept === null ? name : join(kept.path, 'history');
  if (kept !== null) for (const { bytes } of readBlocks(name)) appendFileSync(file, bytes);
  return {
    file,
    write({ results, diagnosis }, verdict, reading) {
      try {
        const history = readHistory(file, { ...reading, header: 'optional' });
        const reproduce = ordealCommand(...process.argv.slice(2));
        writePage(path, historyReport({ title: fileName(name), history, results, diagnosis, verdict, reproduce }));
        return `report: ${path}`;
      } catch (error) {
        return `report: could not be written: ${(error as Error).message}`;
      }
    },
    [Symbol.dispose]: () => kept?.[Symbol.dispose](),
  };
}
