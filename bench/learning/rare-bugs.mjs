/**
 * How many episodes it takes to find each rare bug of the toy stores in the simulation: drawn blindly, and by the search that learns.
 *
 *     npm run build && node bench/learning/rare-bugs.mjs [seeds=20] [first seed=1] [ways=blind,learning] [bugs...]
 *
 * The way `three` is blind too, but all its episodes have three faults. It shows how much of the gain comes from longer episodes alone.
 * A search that has found nothing after 2,000 episodes counts as 2,000.
 */
import { Random } from '../../build/base/random.js';
import { nemesisByName } from '../../build/config/nemesis/nemesis.js';
import { scheduleOf } from '../../build/fault/schedule.js';
import { Behaviour } from '../../build/audit/behaviour.js';
import { searchFor } from '../../build/audit/learning/learning.js';
import { partOf } from '../../build/session/episodes/draw.js';
import { toyBugs } from '../../build/system/toy/bugs.js';
import { fails, nodes } from './simulated.mjs';

const [seeds = '20', first = '1', chosen = 'blind,learning', ...names] = process.argv.slice(2);
const ways = chosen.split(',');
const mostEpisodes = 2000;
const timeLimitMs = 15_000;
const lengths = Object.fromEntries(ways.map(way => [way, []]));

async function episodesUntilFound({ name, workload, nemesis: [nemesis] }, way, seed) {
  const faults = nemesisByName(nemesis);
  const request = { workload, nemesis: [nemesis], nodes: nodes.length };
  const search = way === 'learning' ? await searchFor({ request }, String(seed)) : undefined;
  for (let drawn = 1, count = 0; count < mostEpisodes; drawn++) {
    const random = Random.fromSeed(`${seed}-${drawn}`);
    const schedule = scheduleOf(faults, { random, timeLimitMs, nodes });
    const episode = search?.next() ?? partOf({ schedule, timeLimitMs }, random.fork('episode'));
    if (way === 'three' && episode.schedule.length < 3) continue;
    count++;
    lengths[way].push(episode.timeLimitMs / 1000);
    const observer = search && new Behaviour();
    if (await fails(episode, { bugs: [name], workload, seed: random.integer(0, 2 ** 30), observer })) return count;
    search?.learn(episode, observer.features);
  }
  return Infinity;
}

function median(counts) {
  const sorted = counts.map(count => Math.min(count, mostEpisodes)).toSorted((left, right) => left - right);
  return (sorted[Math.floor((sorted.length - 1) / 2)] + sorted[Math.floor(sorted.length / 2)]) / 2;
}

console.log(`| bug | ${ways.join(' | ')} |\n| --- |${' --- |'.repeat(ways.length)}`);
const bugs = toyBugs.filter(({ name, needs }) => needs && (names.length === 0 || names.includes(name)));
const products = ways.map(() => 1);
for (const bug of bugs) {
  const cells = [];
  for (const [column, way] of ways.entries()) {
    const counts = [];
    for (let seed = Number(first); counts.length < Number(seeds); seed++)
      counts.push(await episodesUntilFound(bug, way, seed));
    console.error(`${bug.name}, ${way}: ${counts.join(' ')}`);
    const missed = counts.filter(count => count === Infinity).length;
    cells.push(`${median(counts)}${missed > 0 ? ` (${missed} not found)` : ''}`);
    products[column] *= median(counts);
  }
  console.log(`| ${bug.name} | ${cells.join(' | ')} |`);
}
console.log(`| geometric mean | ${products.map(product => (product ** (1 / bugs.length)).toFixed(0)).join(' | ')} |`);
console.log(`| median episode, seconds | ${ways.map(way => median(lengths[way]).toFixed(1)).join(' | ')} |`);
