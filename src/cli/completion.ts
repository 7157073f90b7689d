/** `ordeal completion`: a script for a shell, generated from the definitions of the commands. Completing starts no process. */
import { Argument, Command, type Option } from 'commander';

export interface Completed {
  readonly name: string;
  readonly options: readonly Option[];
  /** For its argument, besides files. */
  readonly words: readonly string[];
}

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
    .description('Prints a script that completes commands, flags and their choices in a shell.')
    .addArgument(new Argument('<shell>', 'the shell').choices(Object.keys(scripts)))
    .addHelpText('after', examples)
    .action(async (shell: keyof typeof scripts) => {
      const all = (await load()).map(
        (command): Completed => ({
          name: command.name(),
          options: command
            .createHelp()
            .visibleOptions(command)
            .filter(({ long }) => long !== undefined),
          words: command.registeredArguments[0]?.argChoices ?? [],
        }),
      );
      process.stdout.write(scripts[shell](all));
    });
}

function bash(all: readonly Completed[]): string {
  const cases = all.flatMap(({ name, options, words }) => [
    ...options.flatMap(({ long, argChoices }) =>
      argChoices ? [`${name},${long},*) offered='${argChoices.join(' ')}' ;;`] : [],
    ),
    `${name},*,-*) offered='${options.map(({ long }) => long).join(' ')}' ;;`,
    ...(words.length > 0 ? [`${name},${name},*) offered='${words.join(' ')}' ;;`] : []),
  ]);
  return `_ordeal() {
  local word="\${COMP_WORDS[COMP_CWORD]}" offered=''
  case "\${COMP_WORDS[1]},\${COMP_WORDS[COMP_CWORD-1]},$word" in
    ${cases.join('\n    ')}
  esac
  if [ "$COMP_CWORD" -eq 1 ]; then offered='${all.map(({ name }) => name).join(' ')}'; fi
  COMPREPLY=($(compgen -W "$offered" -- "$word"))
}
complete -o default -F _ordeal ordeal
`;
}

function fish(all: readonly Completed[]): string {
  const lines = all.flatMap(({ name, options, words }) => {
    const own = `complete -c ordeal -n '__fish_seen_subcommand_from ${name}'`;
    return [
      `complete -c ordeal -n __fish_use_subcommand -f -a ${name}`,
      ...(words.length > 0 ? [`${own} -f -a '${words.join(' ')}'`] : []),
      ...options.map(
        ({ long = '', required, argChoices }) =>
          `${own} -l ${long.slice(2)}${argChoices ? ` -x -a '${argChoices.join(' ')}'` : required ? ' -r' : ''}`,
      ),
    ];
  });
  return `${lines.join('\n')}\n`;
}
