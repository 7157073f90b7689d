/** Each canary as a real cluster, by one way in. */
import { auditCanaries } from './audits.ts';

auditCanaries('the diagonal');
