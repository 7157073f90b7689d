/** The liveness probe writes a new key. */
import type { Probe } from '../../generator/probe.ts';

export const probe: Probe = {
  async write(writer, fresh) {
    await writer.call({ f: 'write', key: fresh, value: fresh });
    return async reader => (await reader.call({ f: 'read', key: fresh, value: null })) === fresh;
  },
};
