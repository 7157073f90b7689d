/**
 * How long a large report takes to open, and how smoothly it zooms. Times depend on the machine, so they are printed
 * and not asserted. The size of the file is asserted.
 *
 * A report is open when it is ready and two more frames were drawn. The time counts from the beginning of the
 * navigation. While zooming, every frame requests the next view, like a wheel that is turned without a pause.
 */
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { openTab, settled, useBrowser } from './browser.ts';
import { manyOperations } from './many-operations.ts';

const { openReport } = useBrowser();
/** A few frames show that zooming works. Set `ORDEAL_FRAMES=120` for useful figures. */
const frames = Number(process.env['ORDEAL_FRAMES'] ?? 10);

test.each([
  { count: 100_000, seconds: 100, keys: 100, mostMegabytes: 3 },
  { count: 1_000_000, seconds: 300, keys: 1000, mostMegabytes: 30 },
])('a report shows $count operations', async ({ count, seconds, keys, mostMegabytes }) => {
  const report = manyOperations(count, { seconds, keys, faults: 12 });
  await using opened = await openReport(report, { height: 1200 });
  const { page } = opened;
  await settled(page);
  const openMs = await page.evaluate(() => performance.now());
  const megabytes = statSync(fileURLToPath(opened.url)).size / 1e6;
  expect(megabytes).toBeLessThan(mostMegabytes);
  const words = `${count.toLocaleString('en-US')} operations`;
  expect(await page.textContent('#checks')).toContain(words);

  const first = await page.evaluate(() => {
    const paint = performance.getEntriesByName('first-contentful-paint')[0];
    return paint?.startTime ?? Number.NaN;
  });
  const lines = [
    `${words}: ${megabytes.toFixed(2)} MB, first paint after ${first.toFixed(0)} ms, opened after ${openMs.toFixed(0)} ms`,
  ];
  for (const panel of ['throughput', 'latency', 'lanes']) {
    await openTab(page, panel === 'lanes' ? 'Operations' : 'Timeline');
    lines.push(`  zooming at ${panel}: ${await zoom(page, panel)}`);
  }
  await page.evaluate(() => document.getElementById('table')?.scrollIntoView());
  await page.getByText(words, { exact: true }).waitFor();
  console.log(lines.join('\n'));
});

/** Zooms in and out again, one step for each frame, and describes the intervals between the frames. */
async function zoom(page: Page, panel: string): Promise<string> {
  await page.evaluate(id => document.getElementById(id)?.scrollIntoView(), panel);
  await settled(page);
  await settled(page);
  const intervals = await page.evaluate(
    async ({ id, count }) => {
      const canvas = document.querySelector(`#${id} canvas`) as HTMLCanvasElement;
      const { left, width, top } = canvas.getBoundingClientRect();
      const taken: number[] = [];
      let before = 0;
      for (let at = 0; at <= count; at++) {
        const time = await new Promise<number>(resolve => requestAnimationFrame(resolve));
        if (before > 0) taken.push(time - before);
        before = time;
        const deltaY = at < count / 2 ? -60 : 60;
        const [clientX, clientY] = [left + width * 0.6, top + 20];
        canvas.dispatchEvent(
          new WheelEvent('wheel', { deltaY, clientX, clientY, ctrlKey: true, bubbles: true, cancelable: true }),
        );
      }
      return taken.toSorted((one, other) => one - other);
    },
    { id: panel, count: frames },
  );
  await page.keyboard.press('0');
  await settled(page);
  const at = (part: number) => (intervals[Math.floor(part * (intervals.length - 1))] ?? Number.NaN).toFixed(1);
  const late = intervals.filter(interval => interval > 25).length;
  return `a frame every ${at(0.5)} ms (median), 95th of 100 ${at(0.95)} ms, longest ${at(1)} ms; ${late} of ${frames} late`;
}
