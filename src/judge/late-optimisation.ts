/**
 * Node 20 has no quick optimising compiler, and starts its slow one so early that compiling takes half the CPU time of a
 * medium check. This makes it wait longer. Later versions have other flags, and are left alone.
 */
const interruptBudget = { usual: 66 * 1024, late: 1_000_000 };

/** The flag is restored, because V8 rejects cached code that was made under other flags. */
export function lateOptimisation(): Disposable | null {
  if (!process.versions.v8.startsWith('11.3.')) return null;
  const set = (budget: number): void =>
    process.getBuiltinModule('node:v8').setFlagsFromString(`--interrupt-budget=${budget}`);
  set(interruptBudget.late);
  return { [Symbol.dispose]: () => set(interruptBudget.usual) };
}
