/**
 * A worker that fails in the way that the name of the model says. `live.e2e.test.ts` starts it in place of `live-worker.ts`.
 */
import { parentPort, workerData } from 'node:worker_threads';

const leaked = [];
const faults = {
  throws: () => {
    throw new TypeError('state is not a function');
  },
  exits: () => process.exit(3),
  leaks: () => {
    for (;;) leaked.push(Array.from({ length: 1000 }, (_, index) => ({ index })));
  },
  hangs: () => {
    for (;;);
  },
};

parentPort.on('message', () => faults[workerData.model]());
