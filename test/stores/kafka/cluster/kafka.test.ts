import { expect, test } from 'vitest';
import { Random } from '../../../../src/base/random.ts';
import { kafka } from '../../../../src/stores/kafka/cluster/kafka.ts';

const nodes = ['n1', 'n2'].map((name, index) => {
  const address = `10.0.0.${index + 1}`;
  return { name, address, peerAddress: address };
});

/** The role of each server, and who elects the controller. */
function quorum(controllers: string): readonly string[] {
  const settings = kafka.settings.parse({ controllers });
  const random = Random.fromSeed(1);
  const pods = nodes.map(node => kafka.pod({ node, nodes, settings, workload: 'kafka', random }));
  return [...pods, ...Object.values(kafka.support(settings))].map(({ files = {} }) => {
    const lines = files['/ordeal/kafka.properties']?.split('\n') ?? [];
    return lines.filter(line => /^(process\.roles|controller\.quorum)/.test(line)).join(' ');
  });
}

test('nodes choose the leaders themselves, or leave that to one container that is no node', () => {
  const voters = 'controller.quorum.voters=1@10.0.0.1:9093,2@10.0.0.2:9093';
  expect(quorum('combined')).toEqual(Array(2).fill(`process.roles=broker,controller ${voters}`));
  const dedicated = 'controller.quorum.voters=0@controller:9093';
  expect(quorum('dedicated')).toEqual([
    ...Array(2).fill(`process.roles=broker ${dedicated}`),
    `process.roles=controller ${dedicated}`,
  ]);
});
