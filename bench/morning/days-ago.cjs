// Moves the calendar of a process back by DAYS_AGO days.
const realNow = Date.now;
const now = () => realNow() - Number(process.env.DAYS_AGO ?? 0) * 86_400_000;
globalThis.Date = new Proxy(Date, {
  construct: (Real, given) => (given.length > 0 ? new Real(...given) : new Real(now())),
  get: (Real, name) => (name === 'now' ? now : Real[name]),
});
