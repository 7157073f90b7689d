/**
 * Each canary as a real cluster, by the ways in that `diagonal.test.ts` leaves out.
 *
 * @covers src/audit src/survey src/workloads src/generator src/config src/client/* src/system/described src/system/maelstrom
 * @covers src/orchestrator/applicable src/checker/* src/model
 */
import { auditCanaries } from './audits.ts';

auditCanaries('the other cells');
