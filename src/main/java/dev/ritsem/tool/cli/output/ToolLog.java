package dev.ritsem.tool.cli.output;

import ch.qos.logback.classic.Level;

/** Log output of commands that report their failures themselves. */
public final class ToolLog {
  /**
   * Set by the launcher for commands without streams. They have no log at all: setting one up would
   * be a fifth of their time.
   */
  private static final String PROVIDER = "slf4j.provider";

  private ToolLog() {}

  /** Leaves only errors of libraries, on standard error. */
  public static void reduce() {
    if (System.getProperty(PROVIDER) == null) {
      LogOutput.toConsole(Level.ERROR);
    }
  }
}
