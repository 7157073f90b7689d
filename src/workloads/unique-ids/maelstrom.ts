/** The `unique-ids` workload in the Maelstrom protocol. */
import { withoutMark } from '../../base/large-integers.ts';
import { type Exchanges, MalformedReply } from '../shared/maelstrom.ts';

export const maelstrom: Exchanges = {
  generate: {
    result(reply) {
      if (reply['id'] === undefined || reply['id'] === null) throw new MalformedReply('it has no "id"');
      return withoutMark(reply['id']);
    },
  },
};
