package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.output.Console;
import java.util.List;
import java.util.function.Function;

/** Related commands under one heading of the help and the command reference. */
record CommandGroup(String heading, List<Member> members) {
  /**
   * A top-level command.
   *
   * @param summary a sentence that fits one column of the help
   */
  record Member(String name, String summary, Function<Console, RitsemCommand> factory) {}

  /** The heading and the commands, in two columns so that all groups fit one screen. */
  String help() {
    StringBuilder text = new StringBuilder(heading).append(":\n");
    for (int i = 0; i < members.size(); i += 2) {
      Member left = members.get(i);
      String line = "  %-17s%-34s".formatted(left.name(), left.summary());
      if (i + 1 < members.size()) {
        Member right = members.get(i + 1);
        line += "%-13s%s".formatted(right.name(), right.summary());
      }
      text.append(line.stripTrailing()).append('\n');
    }
    return text.toString();
  }
}
