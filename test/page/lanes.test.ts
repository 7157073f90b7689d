/**
 * The lanes: bars, rows, and what the pointer and the keyboard do there.
 */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { settled, useBrowser } from './browser.ts';
import { manyOperations } from './many-operations.ts';
import { reportOfStory, staleRead } from './reports.ts';

const { openReport } = useBrowser({ tab: 'Operations' });

/** The time of the reads, so that their bars are wide. */
const closer = 'from=1990000000&to=2130000000';

const status = (page: Page): Promise<string | null> => page.textContent('.lane-status');

async function show(page: Page): Promise<void> {
  await page.locator('#lanes').evaluate(node => node.scrollIntoView());
  await settled(page);
  await settled(page);
}

/** Where a moment between 1990 and 2130 ms is on the screen. */
async function pointAt(page: Page, ms: number, lane = 0): Promise<readonly [x: number, y: number]> {
  const box = await page.locator('#lanes canvas').boundingBox();
  if (!box) throw new Error('there is no canvas');
  return [box.x + 132 + ((ms - 1990) / 140) * (box.width - 132 - 14), box.y + 14 + 19 * lane];
}

test('pointing at a bar describes its operation', async () => {
  await using opened = await openReport(reportOfStory(staleRead), { hash: closer });
  const { page } = opened;
  await show(page);
  await page.mouse.move(...(await pointAt(page, 2105)));
  const tip = page.locator('#lanes .hover-tip');
  await tip.waitFor();
  expect(await tip.locator('p').allTextContents()).toEqual([
    'read → 1',
    '#3 · key x · process 2 · n3',
    '2.100000 s to 2.110000 s, took 10.0 ms',
    '● ok: it happened',
  ]);
  await page.mouse.move(...(await pointAt(page, 2070)));
  expect(await tip.isVisible()).toBe(false);
  await page.mouse.move(...(await pointAt(page, 1977)));
  expect(await tip.textContent()).toBe('x');
});

test('outcomes differ in shape: ok is filled, fail is hollow, info continues as a dashed line', async () => {
  const story = `
    2000ms p0 invoke write x 1
    2005ms p1 invoke write x 2
    2010ms p2 invoke write x 3
    2020ms p0 ok
    2030ms p1 fail
    2040ms p2 info
    2130ms p3 invoke read x
  `;
  await using opened = await openReport(reportOfStory(story, { checkers: [] }), { hash: closer });
  const { page } = opened;
  await show(page);
  const seen = await page.locator('#lanes canvas').evaluate(node => {
    const canvas = node as HTMLCanvasElement;
    const x = (ms: number) => Math.round(132 + ((ms - 1990) / 140) * (canvas.clientWidth - 132 - 14));
    // Browsers warn about reading more than once.
    const pixels = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, 80).data ?? new Uint8ClampedArray();
    const colours = (from: number, to: number, y: number): readonly string[] =>
      Array.from({ length: to - from }, (_, at) => {
        const place = (y * canvas.width + from + at) * 4;
        return [...pixels.subarray(place, place + 3)].map(part => part.toString(16).padStart(2, '0')).join('');
      });
    const [ok, fail, info] = [14, 33, 52];
    const isDashed = (y: number) => new Set(colours(x(2064), x(2068), y)).size > 1;
    return {
      ok: colours(x(2018), x(2018) + 1, ok),
      fail: [...new Set(colours(x(2028), x(2032), fail))].slice(0, 1),
      failEnds: colours(x(2029), x(2031), fail).some(colour => colour !== 'ffffff'),
      info: colours(x(2036), x(2036) + 1, info),
      dashed: [isDashed(ok), isDashed(info)],
    };
  });
  expect(seen).toEqual({ ok: ['0072b2'], fail: ['ffffff'], failEnds: true, info: ['e69f00'], dashed: [false, true] });
});

test('a click on a bar selects its operation', async () => {
  await using opened = await openReport(reportOfStory(staleRead), { hash: closer });
  const { page } = opened;
  await show(page);
  await page.mouse.click(...(await pointAt(page, 2020, 1)));
  await settled(page);
  expect(new URL(page.url()).hash).toContain('operation=2');
  expect(await page.textContent('.operation-dock .words')).toBe('#2 read → 2');
});

test('the arrow keys go through a row and from row to row, and the visible time follows', async () => {
  const story = `
    1000ms p0@n1 invoke write x 1
    1010ms p0 ok
    1005ms p1@n2 invoke write y 1
    1020ms p1 ok
    9000ms p0@n1 invoke read x
    9010ms p0 ok 1
  `.replace('1005ms', '1012ms');
  await using opened = await openReport(reportOfStory(story), { hash: 'from=900000000&to=1100000000' });
  const { page } = opened;
  await show(page);
  await page.locator('#lanes canvas').focus();
  const after = async (key: string): Promise<string | null> => {
    await page.keyboard.press(key);
    await settled(page);
    return await page.textContent('.operation-dock .words');
  };
  expect(await after('ArrowRight')).toBe('#0 write 1');
  expect(await after('ArrowDown')).toBe('#1 write 1');
  expect(await after('ArrowUp')).toBe('#0 write 1');
  expect(new URL(page.url()).hash).toContain('from=900000000&');
  expect(await after('ArrowRight')).toBe('#2 read → 1');
  expect(await after('ArrowRight')).toBe('#2 read → 1');
  // The same width as before, at the end of the history.
  expect(new URL(page.url()).hash).toContain('from=8810000000&');
  await page.keyboard.press('Escape');
  await settled(page);
  expect(await page.isVisible('.operation-dock')).toBe(false);
});

test('there is a row for each key, process or node', async () => {
  await using opened = await openReport(manyOperations(2000, { keys: 30, processes: 12 }));
  const { page } = opened;
  await show(page);
  expect(await status(page)).toMatch(/^rows \d+ to \d+ of 30, scroll for more/);
  await page.selectOption('#lanes-group', 'node');
  await settled(page);
  expect(await status(page)).toMatch(/^(rows \d to \d of 5,|all 5 rows)/);
  await page.selectOption('#lanes-group', 'process');
  await settled(page);
  expect(await status(page)).toMatch(/^rows \d+ to \d+ of \d+,/);
  expect(new URL(page.url()).hash).toContain('group=process');
});

test('operations that the filter hides are counted, and a button clears the filter', async () => {
  await using opened = await openReport(reportOfStory(staleRead), { hash: 'f=read&operation=1' });
  const { page } = opened;
  await show(page);
  expect(await status(page)).toBe(
    '1 row; 2 operations hidden by the filter (function read); the selected #1 is one of them',
  );
  expect(await page.inputValue('#lanes-f')).toBe('read');
  await page.locator('#lanes').getByText('clear filters').click();
  await settled(page);
  expect(await status(page)).toBe('1 row');
  await page.fill('#lanes-key', 'nothing');
  await settled(page);
  expect(await status(page)).toBe(
    'no operations match the filter; 4 operations hidden by the filter (key nothing); the selected #1 is one of them',
  );
});

test('the row of operations without a key is not counted as a key', async () => {
  await using opened = await openReport(reportOfStory('p0 invoke add - 1\np0 ok', { checkers: ['set'] }));
  await show(opened.page);
  expect(await status(opened.page)).toBe('1 row');
});

test('with 10,000 keys, the selected operation is visible and every row can be reached', async () => {
  const report = manyOperations(30_000, { keys: 10_000, seconds: 60 });
  await using opened = await openReport(report, { hash: 'operation=20000' });
  const { page } = opened;
  await show(page);
  const window = page.locator('.lane-window');
  expect(await window.evaluate(node => node.scrollTop > 1000)).toBe(true);
  await window.evaluate(node => node.scrollTo(0, node.scrollHeight));
  await settled(page);
  await settled(page);
  const words = (await status(page)) ?? '';
  const [, last, all] = /^rows [\d,]+ to ([\d,]+) of ([\d,]+), scroll/.exec(words) ?? [];
  expect(last).toBe(all);
  await page.locator('#lanes canvas').focus();
  await page.keyboard.press('PageUp');
  await settled(page);
  await settled(page);
  expect(await status(page)).not.toBe(words);
});

test('"show the operations of the anomaly" zooms in on them and filters by their key', async () => {
  await using opened = await openReport(reportOfStory(`${staleRead}\n3000ms p1 invoke write y 1\n9000ms p1 ok`));
  const { page } = opened;
  await show(page);
  expect(await status(page)).toBe('all 2 rows');
  await page.getByText('show the operations of the anomaly').click();
  await settled(page);
  expect(await status(page)).toBe('1 row; 1 operation hidden by the filter (key x)');
  const { from, to } = Object.fromEntries(new URLSearchParams(new URL(page.url()).hash.slice(1)));
  // The anomaly lasts from 1000 ms to 2110 ms.
  expect([Number(from) / 1e6, Number(to) / 1e6].map(Math.round)).toEqual([834, 2277]);
});

test('time has the same scale in all panels, although this one has a scroll bar', async () => {
  await using opened = await openReport(manyOperations(2000, { keys: 100 }));
  const { page } = opened;
  await show(page);
  const widths = await page.locator('canvas.time').evaluateAll(all => all.map(node => node.clientWidth));
  expect(new Set(widths).size).toBe(1);
});
