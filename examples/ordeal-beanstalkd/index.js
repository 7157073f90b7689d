export { pauseTube } from './fault.js';
export { tap } from './reporter.js';
export { beanstalkd } from './store.js';
export { jobs } from './workload.js';
