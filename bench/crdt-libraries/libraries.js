/** One interface to three libraries. A document has a map and a list, and exchanges what a peer lacks as bytes. */
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);

function yjs(id) {
  const Y = require('yjs');
  const doc = new Y.Doc();
  doc.clientID = id;
  const [map, list] = [doc.getMap('map'), doc.getArray('list')];
  return {
    version: () => Y.encodeStateVector(doc),
    since: version => Y.encodeStateAsUpdate(doc, version),
    merge: update => Y.applyUpdate(doc, update),
    get: key => map.get(key),
    put: (key, value) => map.set(key, value),
    remove: key => map.delete(key),
    items: () => list.toArray(),
    insert: (index, value) => list.insert(index, [value]),
    delete: index => list.delete(index),
    free: () => doc.destroy(),
  };
}

function loro(id) {
  const { LoroDoc, VersionVector } = require('loro-crdt');
  const doc = new LoroDoc();
  doc.setPeerId(id);
  const [map, list] = [doc.getMap('map'), doc.getList('list')];
  return {
    version: () => doc.oplogVersion().encode(),
    since(theirs) {
      if (theirs && Buffer.compare(theirs, this.version()) === 0) return null;
      return doc.export({ mode: 'update', ...(theirs && { from: VersionVector.decode(theirs) }) });
    },
    merge: update => doc.import(update),
    get: key => map.get(key),
    put: (key, value) => map.set(key, value),
    remove: key => map.delete(key),
    items: () => list.toArray(),
    insert: (index, value) => list.insert(index, value),
    delete: index => list.delete(index, 1),
    free: () => doc.free(),
  };
}

function automerge(name) {
  const A = require(name);
  const origin = A.save(A.change(A.init('00'), { time: 0 }, draft => void (draft.list = [])));
  return id => {
    let doc = A.load(origin, id.toString(16).padStart(8, '0'));
    const change = edit => (doc = A.change(doc, { time: 0 }, draft => void edit(draft)));
    const version = () => A.getHeads(doc).join();
    return {
      version,
      since: theirs => (theirs === version() ? null : A.getAllChanges(doc)),
      merge: changes => ([doc] = A.applyChanges(doc, changes)),
      get: key => doc[key],
      siblings: key => Object.values(A.getConflicts(doc, key) ?? (key in doc ? [doc[key]] : [])),
      put: (key, value) => change(draft => (draft[key] = value)),
      remove: key => change(draft => delete draft[key]),
      items: () => [...doc.list],
      insert: (index, value) => change(draft => draft.list.splice(index, 0, value)),
      delete: index => change(draft => draft.list.splice(index, 1)),
      free: () => A.free(doc),
    };
  };
}

export const libraries = {
  yjs,
  loro,
  automerge: automerge('@automerge/automerge'),
  'automerge-2.1.10': automerge('automerge-2.1.10'),
};
