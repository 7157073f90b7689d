/**
 * The errors of the operations, in groups.
 */
import { expect, test } from 'vitest';
import { settled, useBrowser } from './browser.ts';
import { reportOfStory } from './reports.ts';

const { openReport } = useBrowser({ tab: 'Operations' });

const report = reportOfStory(`
  0ms phase main
  100ms p0@n1 invoke write x 1
  110ms p0 ok
  1000ms p1@n2 invoke write x 2
  1100ms p1 info -- no answer from port 7001
  2000ms p2@n3 invoke read x
  2100ms p2 info -- no answer from port 7002
  3000ms p3@n2 invoke read x
  3010ms p3 fail -- no leader
  4000ms phase heal
`);

test('errors that differ only in numbers are one row, with the nodes and the time, and lead to their operations', async () => {
  await using opened = await openReport(report);
  const { page } = opened;
  const rows = page.locator('#errors tbody tr');
  expect(await rows.evaluateAll(all => all.map(row => [...row.children].map(cell => cell.textContent)))).toEqual([
    ['2', 'no answer from port *', 'write, read', 'n2, n3', '1.100 s to 2.100 s'],
    ['1', 'no leader', 'read', 'n2', '3.010 s'],
  ]);
  expect(await page.textContent('#errors .hint')).toContain('share a row, with * where they differ');
  await rows.first().getByTitle('search the operations for these words').click();
  await settled(page);
  await page.getByText('2 of 4 operations', { exact: true }).waitFor();
  await rows.last().locator('.when a').click();
  await settled(page);
  expect(await page.textContent('.timeline-shown')).toBe('2.990 s to 3.030 s of 4.00 s');
});

test('errors with different statuses lead to different operations', async () => {
  const failed = (status: number) => `p${status} invoke write x 1\np${status} fail -- HTTP status ${status} for #7`;
  await using opened = await openReport(reportOfStory(`${failed(500)}\n${failed(503)}`));
  await opened.page.getByTitle('search the operations for these words').first().click();
  await opened.page.getByText('1 of 2 operations', { exact: true }).waitFor();
});

test('there is no such panel without errors', async () => {
  await using opened = await openReport(reportOfStory('1ms p0 invoke write x 1\n9ms p0 ok'));
  expect(await opened.page.locator('#errors').count()).toBe(0);
});
