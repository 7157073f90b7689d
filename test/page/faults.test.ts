/**
 * The table of faults.
 */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { useBrowser } from './browser.ts';
import { reportOfStory } from './reports.ts';

const { openReport } = useBrowser({ tab: 'Timeline' });

/** One client that is answered every 50 ms, but not from `silent.from` to `silent.to`, in milliseconds. */
function story(lines: readonly string[], silent: { readonly from: number; readonly to: number }, until: number) {
  const asked = Array.from({ length: until / 50 }, (_, at) => at * 50);
  const operations = asked.flatMap((time, at) => {
    const isSilent = time >= silent.from && time < silent.to;
    return [`${time + 1}ms p${at} invoke write x ${at}`, `${time + 40}ms p${at} ${isSilent ? 'info' : 'ok'}`];
  });
  const timeOf = (line: string): number => Number.parseFloat(line);
  return reportOfStory([...operations, ...lines].toSorted((one, other) => timeOf(one) - timeOf(other)).join('\n'));
}

const fault = (id: number, from: number, to: number): readonly string[] => [
  `${from}ms fault begin ${id} kill n${id}`,
  `${to}ms fault end ${id} kill n${id} took-effect pid 7`,
];

async function table(page: Page): Promise<readonly (readonly string[])[]> {
  const rows = page.locator('table.faults tr');
  return await rows.evaluateAll(all => all.map(row => [...row.children].map(cell => cell.textContent ?? '')));
}

test('the longest time without an ok is that of the verdict, also if it lasts longer than a fault', async () => {
  const phases = ['0ms phase main', '9000ms phase heal'];
  const report = story([...phases, ...fault(1, 1000, 2000), ...fault(2, 2500, 3500)], { from: 1500, to: 4000 }, 9000);
  const { longestGap } = report.data.availability;
  expect(longestGap && longestGap.to - longestGap.from).toBe(2.55e9);
  await using opened = await openReport(report);
  expect(await opened.page.textContent('.faults-sum')).toBe(
    '2 of 2 faults took effect. Longest outage: 2.55 s (start: 1.490 s; during faults 1 and 2). ' +
      'Slowest recovery: 1.04 s (start: 2.000 s; fault 1 ended at 2.000 s).',
  );
});

test('says whether no ok came after a fault, or whether nobody asked', async () => {
  const phases = ['0ms phase main', '5000ms phase heal', '5300ms phase final-reads'];
  const finalRead = ['5310ms p900 invoke read x', '5320ms p900 ok 1'];
  const faults = [...fault(1, 1000, 2000), ...fault(2, 4100, 4600)];
  await using opened = await openReport(story([...phases, ...faults, ...finalRead], { from: 1500, to: 9000 }, 4000));
  const [head = [], ...rows] = await table(opened.page);
  expect(rows.map(cells => cells[head.indexOf('first ok after')])).toEqual(['none in 1.99 s', '–']);
});

test('has no columns in which nothing is known', async () => {
  const phases = ['0ms phase main', '4000ms phase heal'];
  const overlapping = [...fault(1, 1, 3000), ...fault(2, 2000, 3990)];
  await using opened = await openReport(story([...phases, ...overlapping], { from: 0, to: 0 }, 4000));
  const [head] = await table(opened.page);
  expect(head).toEqual([
    '#',
    'fault',
    'time',
    'effect',
    'ok/s during',
    'availability',
    'longest outage during',
    'first ok after',
  ]);
});
