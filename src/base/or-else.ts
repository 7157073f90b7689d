/** The result of the task, or the fallback if it throws. Only for a task whose every error means the same: "there is none". */
export function orElse<T, U>(task: () => T, fallback: U): T | U {
  try {
    return task();
  } catch {
    return fallback;
  }
}
