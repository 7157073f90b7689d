/**
 * Makes a history of the lines of another tool, and checks them as strictly as our own.
 *
 * The order of the lines is the order of the history. `time` and `index` may be on every line or on none; without them,
 * the number of the line is used. Lines of the nemesis become faults. All other processes are clients, also those whose
 * name is a text. The first operation can be added only when it is known whether values are pairs of a key and a
 * value (see `independent.ts`). So lines wait until one of them shows that, which is nearly always the first.
 */
import { type JsonObject } from '../../../base/json-object.ts';
import { countOf, times } from '../../../base/text.ts';
import { HistoryAssembly } from '../../assemble.ts';
import type { ColumnsBuilder, Row } from '../../columns/builder.ts';
import { type HistoryHeader, unknownHeader } from '../../event.ts';
import type { History } from '../../history.ts';
import { LineNumbers } from '../../line-numbers.ts';
import { Malformed } from '../../malformed.ts';
import { decodeLine, decodeOperation } from '../../record/codec.ts';
import { Members } from '../../record/members.ts';
import { evidenceOf, type Independence, isTuple } from './independent.ts';
import { NamedProcesses } from './named-processes.ts';
import { NemesisWindows } from './nemesis-windows.ts';
import type { RawOperation } from './raw-operation.ts';

export class ForeignOperations {
  private readonly assembly = new HistoryAssembly({ ownsValues: true });
  private readonly nemesis = new NemesisWindows();
  private readonly named = new NamedProcesses();
  private readonly isGuessed: boolean;
  /** Whether values are pairs of a key and a value; null until that is known. */
  private isIndependent: boolean | null;
  private readonly waiting: RawOperation[] = [];
  private header: HistoryHeader | null = null;
  private isTimed: boolean | null = null;
  private isIndexed: boolean | null = null;
  private readonly lineNumbers = new LineNumbers();
  private lines = 0;
  private nemesisLines = 0;
  /** The latest time so far, and how often an earlier one came after it. */
  private latest = 0;
  private clock: ReturnType<typeof clockOf> | null = null;
  private stepsBack = 0;

  constructor(independence: Independence) {
    this.isGuessed = independence === 'guess';
    this.isIndependent = this.isGuessed ? null : independence === 'yes';
  }

  /** Has the tables that the ids in the rows for `takeRow` refer to. */
  get columns(): ColumnsBuilder {
    return this.assembly.columns;
  }

  /**
   * Adds an operation that was read into a row. Returns false, and changes nothing, when `take` must be used instead.
   */
  takeRow(row: Row, { isIndexed, isTimed }: { readonly isIndexed: boolean; readonly isTimed: boolean }): boolean {
    if (this.isIndependent !== false || isIndexed !== this.isIndexed || isTimed !== this.isTimed) return false;
    if (!isIndexed) row.index = this.lines;
    row.time = isTimed ? this.inOrder(row.time) : this.lines;
    this.lines++;
    this.lineNumbers.add(row.index, this.lines);
    this.assembly.addRow(row, true);
    return true;
  }

  /** Adds the next line. Throws `Malformed`. */
  take(raw: RawOperation): void {
    this.number(raw);
    if (raw.header !== undefined) this.declare(raw.header as JsonObject);
    if (this.isIndependent === null) {
      const evidence = raw.type === 'invoke' ? evidenceOf(raw) : 'either';
      if (evidence === 'either') {
        this.waiting.push(raw);
        return;
      }
      this.isIndependent = evidence === 'yes';
      this.judgeWaiting();
    }
    this.judge(raw);
  }

  /** Returns the history of all lines. Throws `Malformed`. */
  history(truncated: string | null): History {
    const undecided = this.waiting.find(({ type }) => type === 'invoke');
    if (undecided !== undefined) {
      const message = 'nothing in the file shows whether values are pairs of a key and a value';
      throw new Malformed(message, { key: 'value', line: undecided.line, hint: independenceHint });
    }
    this.judgeWaiting();
    const nodes = this.columns.nodes.values.filter(node => node !== null);
    const history = this.assembly.history(this.header ?? { ...unknownHeader, nodes }, truncated);
    const faults = [...history.faults, ...this.nemesis.windows].toSorted((a, b) => a.begin - b.begin);
    return {
      ...history,
      faults,
      lines: this.lineNumbers,
      notes: [...this.named.renumber(history.operations), ...this.notes()],
    };
  }

  /** Sets the index and the time of a line when the file has none. */
  private number(raw: RawOperation): void {
    const [isTimed, isIndexed] = [isGiven(raw.time), isGiven(raw.index)];
    this.isTimed ??= isTimed;
    this.isIndexed ??= isIndexed;
    if (isTimed !== this.isTimed) throw notOnEvery('time', isTimed);
    if (isIndexed !== this.isIndexed) throw notOnEvery('index', isIndexed);
    const date =
      typeof raw.time === 'string' && /^\d{4}-\d\d-\d\d[T ]/.test(raw.time) ? Date.parse(raw.time) * 1e6 : null;
    if (date !== null) this.clock ??= { origin: date, nanos: 1 };
    // EDN keeps a number with many digits as text.
    const time = date ?? (typeof raw.time === 'string' && raw.time !== '' ? Number(raw.time) : raw.time);
    if (isTimed && !Number.isFinite(time))
      throw badTime('must be a number, or a date such as 2026-01-31T10:00:00.123Z');
    raw.time = isTimed ? this.inOrder(time as number) : this.lines;
    if (!isIndexed) raw.index = this.lines;
    this.lines++;
    this.lineNumbers.add(Number(raw.index), raw.line);
  }

  /** The order of the lines decides, and some clocks step back: then time stands still. */
  private inOrder(given: number): number {
    this.clock ??= clockOf(given);
    const time = (given - this.clock.origin) * this.clock.nanos;
    if (time > Number.MAX_SAFE_INTEGER) throw badTime('is more than 104 days after the beginning');
    if (time < this.latest) this.stepsBack++;
    else this.latest = time;
    return this.latest;
  }

  private notes(): readonly string[] {
    const { nemesisLines, stepsBack, nemesis } = this;
    const faults = countOf(nemesis.windows.length, 'fault');
    const unit = { 1e3: 'microseconds', 1e6: 'milliseconds', 1e9: 'seconds' }[this.clock?.nanos ?? 1];
    return [
      ...(nemesisLines === 0 ? [] : [`skipped: ${countOf(nemesisLines, 'line')} of the nemesis, which show ${faults}`]),
      ...(unit ? [`the first time looks like a date, so times are read as ${unit} since 1970`] : []),
      ...(stepsBack === 0 ? [] : [`time goes back ${times(stepsBack)}; the order of the lines counts, not the time`]),
    ];
  }

  /** Reads the header that our own export adds to its first line. */
  private declare({ independent, ...header }: JsonObject): void {
    const line = decodeLine({ ...header, ordeal: header['ordeal'] });
    if (line.kind === 'header') this.header = line.header;
    if (this.isGuessed) this.isIndependent = independent === true;
  }

  private judgeWaiting(): void {
    for (const raw of this.waiting.splice(0)) {
      try {
        this.judge(raw);
      } catch (error) {
        throw error instanceof Malformed ? new Malformed(error.message, { ...error.details, line: raw.line }) : error;
      }
    }
  }

  private judge(raw: RawOperation): void {
    const { process, index, time } = raw;
    if (raw.event !== undefined) {
      const line = decodeLine({ ...(raw.event as JsonObject), index, time });
      if (line.kind === 'event') this.assembly.add(line.event);
    } else if (process === 'nemesis' || process === ':nemesis') this.nemesisAction(raw);
    else {
      if (typeof process === 'string') raw.process = this.named.numberOf(process);
      this.operation(raw);
    }
  }

  private nemesisAction({ f, value, error, index, time }: RawOperation): void {
    this.nemesisLines++;
    const members = new Members({ index, time });
    const place = { index: members.whole('index'), time: members.time() };
    this.assembly.advance(place);
    if (typeof f === 'string') this.nemesis.take({ f, value, error: textOf(error) ?? null, ...place });
  }

  private operation(raw: RawOperation): void {
    const { type, f, value } = raw;
    if (raw.isKeyword && (type === 'fail' || type === 'info')) {
      raw.error ??= value;
      raw.value = undefined;
    } else if (this.isIndependent === true && (type === 'invoke' || isGiven(value))) {
      if (isTuple(value)) [raw.key, raw.value] = value;
      else if (type === 'invoke' || type === 'ok') throw this.otherThanBefore(f, false);
      else raw.value = undefined;
    } else if (type === 'invoke' && this.isGuessed && this.header === null && Array.isArray(value)) {
      if (evidenceOf(raw) === 'yes') throw this.otherThanBefore(f, true);
    }
    if (raw.echo === true) raw.value = undefined;
    raw.error = textOf(raw.error);
    raw.f ??= undefined;
    raw.node ??= undefined;
    try {
      this.assembly.add(decodeOperation(new Members(raw)), raw.echo === undefined);
    } catch (error) {
      throw error instanceof Malformed ? this.named.inWords(error) : error;
    }
  }

  private otherThanBefore(f: unknown, hasPair: boolean): Malformed {
    const others = this.isGuessed ? `, but operations before it have ${hasPair ? 'none' : 'one'}` : '';
    const message = `${String(f)} has ${hasPair ? 'a' : 'no'} pair of a key and a value${others}`;
    return new Malformed(message, { key: 'value', hint: independenceHint });
  }
}

const independenceHint = 'say whether values are pairs: --independent yes, or --independent no';

/** Times are nanoseconds. If the first one fits a date from 2014 to 2096, its size tells the unit. */
function clockOf(first: number): { readonly origin: number; readonly nanos: number } {
  // A whole number of that size is more likely a few seconds in nanoseconds than a date in seconds.
  const units = Number.isInteger(first) ? [1e6, 1e3] : [1e9, 1e6, 1e3];
  const nanos = units.find(unit => first * unit > 1.4e18 && first * unit < 4e18) ?? 1;
  return { origin: first < 0 || first * nanos > 1e12 ? first : 0, nanos };
}

function badTime(why: string): Malformed {
  return new Malformed(`"time" ${why}`, {
    key: 'time',
    hint: 'it is used only for measurements: omit it from every line',
  });
}

function notOnEvery(key: 'time' | 'index', isNew: boolean): Malformed {
  const message = isNew
    ? `"${key}" is on this line, but not on those before`
    : `"${key}" is missing, but is on the lines before`;
  return new Malformed(message, { key, hint: 'it must be on every line or on none' });
}

/** Jepsen writes -1 for an index or a time that was not assigned. */
function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null && value !== -1;
}

function textOf(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  return typeof value === 'string' ? value : JSON.stringify(value);
}
