/** The survey asks the ordinary planning code what is possible, and takes its errors as the reasons. */
import { OrdealError } from '../../base/errors.ts';

export function rejectionOf(task: () => unknown): string | null {
  try {
    task();
    return null;
  } catch (error) {
    if (error instanceof OrdealError) return error.message;
    throw error;
  }
}
