/** The liveness probe writes a new key. */
import { type Probe, wasProcessed } from '../../generator/probe.ts';

export const probe: Probe = {
  async write(writer, fresh) {
    await writer.call({ f: 'write', key: fresh, value: fresh });
    return async reader => (await reader.call({ f: 'read', key: fresh, value: null })) === fresh;
  },
  async rewrite(writer, fresh, { f, key }) {
    // In `file-register`, a cas creates the file, and is refused because it exists.
    if (f === 'cas') return wasProcessed(await writer.send({ f, key, value: [null, fresh] }));
    if (f === 'write') await writer.call({ f, key, value: fresh });
    return true;
  },
};
