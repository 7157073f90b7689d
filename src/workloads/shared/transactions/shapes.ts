/** Transaction shapes that several workloads use. */
import type { Random } from '../../../base/random.ts';
import type { Planned } from './generate.ts';

export const mixedPlaces = 5;
const [usualLength, greatLength, greatShare] = [4, 10, 0.05];

/** Half of the accesses read. Nearly half of them go to the first place, which is where transactions meet. */
export function mixed(draw: Random): readonly Planned[] {
  const length = draw.chance(greatShare) ? greatLength : draw.integer(1, usualLength);
  return Array.from({ length }, () => [
    draw.chance(0.5) ? 'read' : 'write',
    draw.integer(0, draw.integer(0, mixedPlaces - 1)),
  ]);
}

export const readAndWrite = (place: number): readonly Planned[] => [
  ['read', place],
  ['write', place],
];
