/** The liveness probe takes a new lock, because an acquire with an unknown outcome may hold an old one for good. */
import type { Probe } from '../../generator/probe.ts';

export const probe: Probe = {
  async write(writer, fresh) {
    // The second round shows that the release took effect.
    for (let round = 0; round < 2; round++) {
      const token = await writer.call({ f: 'acquire', key: fresh, value: null });
      await writer.call({ f: 'release', key: fresh, value: token });
    }
    return true;
  },
};
