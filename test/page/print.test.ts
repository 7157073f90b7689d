/**
 * The page of a run on paper.
 */
import { expect, test } from 'vitest';
import { settled, useBrowser } from './browser.ts';
import { reportOfStory, staleRead } from './reports.ts';

const { openReport } = useBrowser();

test('paper has the verdict in its colour, and no logs, messages or single operations', async () => {
  const lines = Array.from({ length: 1000 }, (_, at) => ({ time: 1e9 + at, text: `line ${at}` }));
  const report = reportOfStory(staleRead, { logs: [{ node: 'n1', lines, leftOut: null }] });
  await using opened = await openReport(report, { dark: true });
  const { page } = opened;
  const pdf = (await page.pdf({ format: 'A4' })).toString('latin1');
  expect(pdf.match(/\/Type\s*\/Page\b/g)?.length).toBeLessThanOrEqual(4);
  await page.emulateMedia({ media: 'print' });
  await settled(page);
  const shown = await page
    .locator('section.panel')
    .evaluateAll(all => all.filter(panel => (panel as HTMLElement).offsetHeight > 0).map(({ id }) => id));
  expect(shown).toEqual([
    'checks',
    'counterexample',
    'staleness',
    'throughput',
    'latency',
    'faults',
    'latency-distribution',
    'setup',
  ]);
  // A pattern in a panel that is not printed would paint nothing.
  expect(await page.locator('#no-effect').evaluateAll(all => all.map(one => one.closest('.panel')))).toEqual([null]);
  const word = page.locator('#verdict .word');
  expect(await word.evaluate(node => getComputedStyle(node).getPropertyValue('print-color-adjust'))).toBe('exact');
});

test('the picture of the finding and the table of faults fit on paper, although the window was wider', async () => {
  await using opened = await openReport(reportOfStory(staleRead));
  const { page } = opened;
  await page.emulateMedia({ media: 'print' });
  await settled(page);
  // As in printing, the page becomes narrower and no script draws it again.
  const cutOff = await page.locator('#verdict .case, #faults .wide').evaluateAll(frames => {
    document.body.style.width = '700px';
    return frames.map(frame => frame.scrollWidth - frame.clientWidth);
  });
  expect(cutOff).toEqual([0, 0]);
});
