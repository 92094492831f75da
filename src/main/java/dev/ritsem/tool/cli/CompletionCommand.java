package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

@Command(
    name = CompletionCommand.NAME,
    description =
        "Print a bash and zsh completion script for commands, options, topics and groups.",
    footer = {"", "Example:", "  source <(ritsem completion)"})
final class CompletionCommand extends RitsemCommand {
  static final String NAME = "completion";

  /** Asks the cluster for the names that a command can take; all else is as generated. */
  private static final String LIVE_NAMES =
      """

      # Names of topics and groups come from the running cluster.
      function _ritsem_with_names() {
        local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD-1]} kind= name
        case $before in
          --topic | tail | move | elect | verify) kind="--kind topic" ;;
          --group) kind="--kind group" ;;
          health) kind=" " ;;
        esac
        if [ -n "$kind" ] && [[ $word != -* ]]; then
          # Anybody can name a group, also $(reboot): names are quoted, and never expanded as by compgen.
          COMPREPLY=()
          while IFS= read -r name; do
            [[ $name == "$word"* ]] && COMPREPLY+=("$(printf %q "$name")")
          done < <("${COMP_WORDS[0]}" find --names $kind --timeout 2 2> /dev/null)
        else
          _complete_ritsem
        fi
      }
      complete -F _ritsem_with_names -o default ritsem scripts/ritsem
      """;

  @Override
  public Integer call() {
    out().print(AutoComplete.bash("ritsem", commandLine().getCommandSpec().root().commandLine()));
    out().print(LIVE_NAMES);
    return ExitCode.OK;
  }
}
