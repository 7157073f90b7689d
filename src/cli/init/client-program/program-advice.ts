/** The way out of a wrong guess of the protocol: a command that replaces the client with a program. */
import { parse } from 'yaml';
import { shellWord } from '../../../base/text.ts';
import { languageIn } from './languages.ts';

interface Written {
  readonly system?: { readonly compose?: string | readonly string[]; readonly build?: unknown };
}

interface Invoked {
  /** Whether `init` has started the store. */
  readonly wasTried: boolean;
  /** The flags that the next invocation needs too. */
  readonly answers: readonly string[];
}

/** `text` is the configuration. Null if `init` cannot describe its nodes again. */
export function programAdvice(text: string, { wasTried, answers }: Invoked): string | null {
  const { compose, build } = (parse(text, { merge: true }) as Written).system ?? {};
  if (!compose && build !== '.') return null;
  const files = [compose ?? []].flat().map(name => shellWord(name));
  const flags = [...(compose && wasTried ? ['--observe'] : []), '--client', languageIn('.'), ...answers];
  return `to do: if the store has its own protocol or commands, replace the file: npx ordeal init --force ${[...flags, ...files].join(' ')}`;
}
