/**
 * How long reports take to open: from the navigation until the page is ready and two more frames are drawn. Needs
 * `chromium-headless-shell`, or the browser that `CHROMIUM` names.
 *
 *     node bench/open-page.mjs FILE.html...
 *
 * Each time is the median of five new tabs.
 */
import { statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

const TABS = 5;
const files = process.argv.slice(2);
if (files.length === 0) throw new Error('usage: open-page.mjs FILE.html...');

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell' });
try {
  for (const file of files) {
    const megabytes = statSync(file).size / 1e6;
    const times = [];
    while (times.length < TABS) times.push(await openMs(file));
    const median = times.toSorted((one, other) => one - other)[TABS >> 1];
    console.log(`${Math.round(median)} ms, ${megabytes.toFixed(2)} MB: ${file}`);
  }
} finally {
  await browser.close();
}

async function openMs(file) {
  const page = await browser.newPage();
  await page.goto(pathToFileURL(file).href);
  await page.waitForSelector('html[data-ready]', { state: 'attached' });
  const time = await page.evaluate(async () => {
    await new Promise(requestAnimationFrame);
    await new Promise(requestAnimationFrame);
    return performance.now();
  });
  await page.close();
  return time;
}
