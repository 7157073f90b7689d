/** Reference pages for built-in systems, their clients and the toggle pairs. */
import { basename } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { protocols } from '../../../build/client/catalogue.js';
import { runnableWith } from '../../../build/run/carried-out.js';
import { descriptionOf, listSystems } from '../../../build/system/catalogue.js';
import { toyBugs } from '../../../build/system/toy/bugs.js';
import { filesIn, read } from '../files.mjs';
import { code, codes, prose, table, typeOf } from './markdown.mjs';

export function systemPages() {
  return {
    'systems.md': [
      '# Systems',
      'Change a setting with `--set KEY=VALUE`, or under `settings` in a configuration.',
      ...listSystems()
        .filter(({ expected }) => expected)
        .flatMap(storeSection),
      '## toy',
      'Runs without Docker. Plant a bug with `--bug NAME`.',
      table(
        ['Bug', 'Description', 'Workload', 'Nemesis', 'Finding'],
        toyBugs.map(bug => [
          code(bug.name),
          prose(bug.summary),
          code(bug.workload),
          codes(bug.nemesis),
          code(bug.violation),
        ]),
      ),
    ],
    'clients.md': [
      '# Clients',
      'Values for `system.client`. A client works with any server that speaks its protocol.',
      ...protocols.flatMap(protocol => [`## ${protocol.name}`, prose(protocol.summary), ...capabilities(protocol)]),
    ],
    'toggles.md': [
      '# Toggle pairs',
      'Run a pair with `npx ordeal run test/toggles --case NAME`. See [validation](../evidence/validation.md#known-failures) for detection rates.',
      table(['Pair', 'Shared', 'Fails with', 'Passes with', 'Anomaly'], toggleRows()),
    ],
  };
}

function storeSection({ name, summary, expected }) {
  return [
    `## ${name}`,
    `${prose(summary)}. See [setup and expected results](../stores/${name.split('-')[0]}.md).`,
    `**Guarantees:** ${prose(expected.keeps)}`,
    `**Fails with:** ${expected.breaks.replace(/.*(?= \()/, '`npx $&`')}`,
    ...capabilities(descriptionOf({ name, bugs: [] })),
  ];
}

function capabilities({ settings, workloads }) {
  const defaults = settings.parse({});
  const rows = Object.entries(z.toJSONSchema(settings, { io: 'input' }).properties).map(([name, schema]) => [
    code(name),
    typeOf(schema),
    code(defaults[name]),
    prose(schema.description),
  ]);
  return [
    `**Workloads:** ${codes(runnableWith(workloads(defaults)))}`,
    table(['Setting', 'Values', 'Default', 'Description'], rows),
  ];
}

function toggleRows() {
  const options = ({ system, workload, nemesis, consistency, settings = {} }) =>
    codes(
      [system, workload, nemesis, consistency, Object.entries(settings).map(pair => pair.join('='))]
        .flat()
        .filter(Boolean),
    ) || 'defaults';
  return filesIn('test/toggles', /^t\d+-.*\.yaml$/)
    .toSorted(new Intl.Collator('en', { numeric: true }).compare)
    .map(path => {
      const pair = parse(read(path));
      const failing = pair.cases.find(({ expect }) => expect?.verdict === 'fail');
      const passing = pair.cases.find(each => each !== failing);
      return [
        `[${basename(path, '.yaml')}](../../${path})`,
        ...[pair, failing, passing].map(options),
        codes([failing.expect.anomaly].flat()),
      ];
    });
}
