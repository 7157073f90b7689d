/** What is needed to read a configuration, besides its text. */
import type { UserEnvironment } from './environment/user-environment.ts';

export interface FileContext {
  /** The folder of the configuration, to which its paths are relative. */
  readonly directory: string;
  readonly environment: UserEnvironment;
}
