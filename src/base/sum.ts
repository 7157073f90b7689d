/** Adds up numbers; 0 when there are none. */
export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

/** Whether a double holds the sum of any of these whole numbers exactly. */
export function addsExactly(numbers: readonly number[]): boolean {
  return sum(numbers.map(Math.abs)) <= Number.MAX_SAFE_INTEGER;
}
