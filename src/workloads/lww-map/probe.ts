/** The liveness probe writes a new key, because an old one may have a timestamp from a clock that was ahead. */
import type { Probe } from '../../generator/probe.ts';

export const probe: Probe = {
  async write(writer, fresh) {
    const key = `probe-${fresh}`;
    await writer.call({ f: 'put', key, value: fresh });
    return async reader => (await reader.call({ f: 'get', key, value: null })) === fresh;
  },
};
