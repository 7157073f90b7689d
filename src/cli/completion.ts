/** `ordeal completion`: a script for a shell, generated from the definitions of the commands. Completing starts no process. */
import { Argument, Command, type Option } from 'commander';
import { dataKinds, loadPatterns } from '../base/data-kinds.ts';
import { selectableFaults } from '../config/nemesis/nemesis.ts';
import { namesOf } from './list.ts';

/** What may stand for an argument, or after a flag. */
interface Values {
  readonly words: readonly string[];
  readonly takesFiles: boolean;
}

export interface Completed {
  readonly name: string;
  readonly options: readonly (Values & { readonly option: Option })[];
  readonly argument: Values;
}

/** By the name of the flag or argument, in any command. Most also take the path of a custom one. */
const catalogues: Readonly<Record<string, () => readonly string[]>> = {
  system: () => namesOf('systems'),
  workload: () => namesOf('workloads'),
  alongside: () => namesOf('workloads'),
  'exclude-workload': () => namesOf('workloads'),
  fault: selectableFaults,
  bug: () => namesOf('bugs'),
  checker: () => namesOf('checkers'),
  consistency: () => namesOf('consistencies'),
  model: () => namesOf('models'),
  reporter: () => namesOf('reporters'),
  'data-kinds': () => ['all', 'none', ...dataKinds],
  load: () => ['all', 'none', ...loadPatterns],
};

const scripts = {
  bash,
  fish,
  zsh: (all: readonly Completed[]): string => `autoload -U +X bashcompinit && bashcompinit\n${bash(all)}`,
};

const examples = `
Examples:
  $ eval "$(ordeal completion bash)"      in ~/.bashrc
  $ eval "$(ordeal completion zsh)"       in ~/.zshrc, after compinit
  $ ordeal completion fish > ~/.config/fish/completions/ordeal.fish
`;

export function completionCommand(load: () => Promise<readonly Command[]>): Command {
  return new Command('completion')
    .description('Prints a script that completes commands, flags, and the names of systems, workloads and faults.')
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(scripts)))
    .addHelpText('after', examples)
    .action(async (shell: keyof typeof scripts) => {
      process.stdout.write(scripts[shell]((await load()).map(completed)));
    });
}

function completed(command: Command): Completed {
  const options = command.createHelp().visibleOptions(command);
  return {
    name: command.name(),
    options: options.filter(({ long }) => long !== undefined).map(option => ({ option, ...valuesOf(option) })),
    argument: valuesOf(command.registeredArguments[0]),
  };
}

function valuesOf(slot: Option | Argument | undefined): Values {
  if (slot?.argChoices) return { words: slot.argChoices, takesFiles: false };
  return { words: catalogues[slot?.name() ?? '']?.() ?? [], takesFiles: true };
}

function bash(all: readonly Completed[]): string {
  const offer = ({ words, takesFiles }: Values): string =>
    `offered='${words.join(' ')}'${takesFiles ? '; files=yes' : ''} ;;`;
  const cases = all.flatMap(({ name, options, argument }) => {
    const after = ({ short, long }: Option): string =>
      [short ?? [], long ?? []]
        .flat()
        .map(flag => `${name},${flag},*`)
        .join('|');
    const withValues = options.filter(({ option }) => option.required);
    return [
      ...withValues.map(each => `${after(each.option)}) ${each.words.length > 0 ? offer(each) : ';;'}`),
      `${name},*,-*) offered='${options.map(({ option }) => option.long).join(' ')}' ;;`,
      ...(argument.words.length > 0 ? [`${name},${argument.takesFiles ? '*' : name},*) ${offer(argument)}`] : []),
    ];
  });
  return `_ordeal() {
  local word="\${COMP_WORDS[COMP_CWORD]}" offered='' files='' file
  case "\${COMP_WORDS[1]},\${COMP_WORDS[COMP_CWORD-1]},$word" in
    ${cases.join('\n    ')}
  esac
  if [ "$COMP_CWORD" -eq 1 ]; then offered='${all.map(({ name }) => name).join(' ')}'; files=''; fi
  COMPREPLY=($(compgen -W "$offered" -- "$word"))
  # Without any match, the shell completes files by itself.
  if [ -n "$files" ] && [ \${#COMPREPLY[@]} -gt 0 ]; then
    while IFS= read -r file; do [ -z "$file" ] || COMPREPLY+=("$file"); done <<<"$(compgen -f -- "$word")"
  fi
}
complete -o default -F _ordeal ordeal
`;
}

function fish(all: readonly Completed[]): string {
  const offer = ({ words, takesFiles }: Values): string =>
    words.length > 0 ? `${takesFiles ? '' : ' -f'} -a '${words.join(' ')}'` : '';
  const lines = all.flatMap(({ name, options, argument }) => {
    const own = `complete -c ordeal -n '__fish_seen_subcommand_from ${name}'`;
    return [
      `complete -c ordeal -n __fish_use_subcommand -f -a ${name}`,
      ...(argument.words.length > 0 ? [own + offer(argument)] : []),
      ...options.map(({ option: { long = '', short, required }, ...values }) => {
        const flags = `${short ? ` -s ${short.slice(1)}` : ''} -l ${long.slice(2)}`;
        return own + flags + (required ? ` -r${offer(values)}` : '');
      }),
    ];
  });
  return `${lines.join('\n')}\n`;
}
