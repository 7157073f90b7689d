/**
 * Reproduces each bug without ordeal. Fails unless the buggy release shows a symptom and the fixed one does not.
 *
 *     bench/procedures/build.sh && node bench/procedures/reproduce.mjs [STORE...]
 */
import { Cluster } from './reproduce/cluster.mjs';

const releases = { etcd: ['3.5.19', '3.5.20'], nats: ['2.10.21', '2.10.22'], redis: ['7.0.12', '7.2.0'] };

for (const store of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(releases)) {
  if (!Object.hasOwn(releases, store)) throw new Error(`no store is called ${store}`);
  const { reproduce } = await import(`./reproduce/${store}.mjs`);
  const [buggy] = releases[store];
  for (const version of releases[store]) {
    const cluster = await Cluster.of(`${store}-${version}`);
    const symptom = await reproduce(cluster).finally(() => cluster.remove());
    console.log(`${store} ${version}: ${symptom ?? 'correct'}`);
    if (Boolean(symptom) !== (version === buggy)) process.exitCode = 1;
  }
}
