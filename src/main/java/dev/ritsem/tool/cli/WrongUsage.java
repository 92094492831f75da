package dev.ritsem.tool.cli;

import dev.ritsem.base.config.NearestName;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Explains an error in a command line and suggests the command that was probably meant.
 *
 * <p>Without lambdas: the class archive could not hold the library's interface, and the JVM would
 * open all jars to find it.
 */
final class WrongUsage implements CommandLine.IParameterExceptionHandler {
  /** Commands that people know from other tools, and their equivalents. */
  private static final Map<String, String> EQUIVALENTS =
      Map.of(
          "ritsem status",
          "ritsem health --local",
          "ritsem cluster status",
          "ritsem health --local",
          "ritsem doctor",
          "ritsem health --checks",
          "ritsem why",
          "ritsem health NAME");

  @Override
  public int handleParseException(ParameterException failure, String[] arguments) {
    CommandLine at = failure.getCommandLine();
    String command = at.getCommandSpec().qualifiedName();
    PrintWriter err = at.getErr();
    err.println(command + ": " + message(failure, at, command));
    err.println("Try: " + command + " --help");
    err.flush();
    return ExitCode.USAGE;
  }

  private static String message(ParameterException failure, CommandLine at, String command) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return String.valueOf(failure.getMessage());
    }
    String slip = unmatched.getUnmatched().get(0);
    boolean option = slip.startsWith("-");
    if (!option && at.getSubcommands().isEmpty()) {
      return "unexpected argument '%s'".formatted(slip);
    }
    String equivalent = EQUIVALENTS.get(command + " " + slip);
    if (equivalent != null) {
      return "there is no command '%s'; use: %s".formatted(slip, equivalent);
    }
    int equals = slip.indexOf('=');
    String name = option && equals > 0 ? slip.substring(0, equals) : slip;
    Collection<String> known =
        option ? at.getCommandSpec().optionsMap().keySet() : at.getSubcommands().keySet();
    return "there is no %s '%s'%s"
        .formatted(
            option ? "option" : "command",
            name,
            NearestName.of(name, known)
                .map(near -> "; did you mean: " + (option ? near : command + " " + near) + "?")
                .orElse(""));
  }
}
