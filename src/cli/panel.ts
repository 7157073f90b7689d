/** A live panel on a terminal. Its content is filtered like all output; only the cursor movements that redraw it are not. */
import { createLogUpdate } from 'log-update';
import { hideInOwnWords } from '../base/secrets/secrets.ts';
import { safeForTerminal } from '../base/terminal-text.ts';
import { unfilteredWrite } from './output.ts';

export interface Panel {
  (text: string): void;
  readonly clear: () => void;
  readonly done: () => void;
}

export function createPanel(stream: NodeJS.WriteStream): Panel {
  const unfiltered = Object.create(stream, { write: { value: unfilteredWrite(stream) } }) as NodeJS.WriteStream;
  const update = createLogUpdate(unfiltered, { showCursor: true });
  const draw = (text: string): void => update(safeForTerminal(hideInOwnWords(text)));
  return Object.assign(draw, { clear: () => update.clear(), done: () => update.done() });
}
