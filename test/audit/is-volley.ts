/** Whether an episode has only faults of one variant that comes in volleys, and those that they bring along. */
export function isVolley(moves): boolean {
  const own = moves.filter((move, at) => moves[at - 1]?.during !== move);
  return own.length > 2 && own.every(move => move.comesInVolleys && move.aim === own[0].aim);
}
