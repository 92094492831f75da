package dev.ritsem.tool.cli.command;

import dev.ritsem.base.ShellWords;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The launcher script that started this process, as far as commands suggest to call it again. */
public final class Launcher {
  /** Set by the launcher script: its own path, as the user typed it. */
  private static final String SCRIPT = "ritsem.script";

  private Launcher() {}

  /**
   * The script's path, for a start in the background.
   *
   * @throws ToolException if this process was started without it
   */
  public static String script() {
    return Optional.ofNullable(System.getProperty(SCRIPT))
        .orElseThrow(() ->
            new ToolException(
                ExitCode.USAGE, "--daemon works only through the ritsem launcher script"));
  }

  /** A command line of the launcher, quoted for a shell. */
  public static String commandLine(String... arguments) {
    return Stream.concat(Stream.of(System.getProperty(SCRIPT, "ritsem")), Arrays.stream(arguments))
        .map(ShellWords::quote)
        .collect(Collectors.joining(" "));
  }
}
