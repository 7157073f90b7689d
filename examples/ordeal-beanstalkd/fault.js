/** The server hands out no jobs for a while, as when an operator pauses a tube. */
import { nodeFault } from 'ordeal';
import { port } from './client.js';

/** @type {import('ordeal').FaultKind} */
export const pauseTube = {
  name: 'pause-tube',
  summary: 'beanstalkd hands out no jobs',
  holds: 'process',
  forgets: 'nothing',
  needs: () => ['exec'],
  audit: { rank: 1, family: 'maintenance' },
  prepare(context) {
    async function send(node, request) {
      const command = `printf '${request}\\r\\nquit\\r\\n' | nc 127.0.0.1 ${port}`;
      return (await context.cluster.commands.run(node, command, 2_000)).output;
    }
    async function pause(node, seconds) {
      const response = await send(node, `pause-tube default ${seconds}`);
      if (!response.includes('PAUSED')) throw new Error(`pause-tube: ${response}`);
    }
    return nodeFault({
      context,
      strike: node => pause(node, 600),
      async measure(node) {
        const [, seconds = '0'] = /pause-time-left: (\d+)/.exec(await send(node, 'stats-tube default')) ?? [];
        return { tookEffect: seconds !== '0', evidence: `paused for ${seconds} more seconds` };
      },
      undo: node => pause(node, 0),
    });
  },
};
