/**
 * The entry point of the script that `../launch.ts` starts for `ordeal check`.
 */
import { runCommand, runProgram } from '../program.ts';
import { subcommand } from './check.ts';

void runProgram(() => runCommand(subcommand, process.argv.slice(3), 'check'));
