/** `init` marks a workload that it could not confirm. While that comment is there, the line is not the user's claim. */
import type { RunRequest } from './request.ts';

export const guessedLine = /^workload: .*# guess:.*$/m;

export function guessNotices({ isWorkloadGuessed }: RunRequest): readonly string[] {
  if (!isWorkloadGuessed) return [];
  return [
    'the workload is marked as a guess, and may need more than the store promises; run npx ordeal init --resume, or remove the comment',
  ];
}
