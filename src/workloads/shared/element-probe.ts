/** The liveness probe of a set: `f` adds a new element. */
import type { Probe } from '../../generator/probe.ts';

export function elementProbe(f: string): Probe {
  return {
    async write(writer, fresh) {
      await writer.call({ f, key: null, value: fresh });
      return async reader => {
        const elements = await reader.call({ f: 'read', key: null, value: null });
        return Array.isArray(elements) && elements.includes(fresh);
      };
    },
  };
}
