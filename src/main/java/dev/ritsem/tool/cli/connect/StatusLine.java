package dev.ritsem.tool.cli.connect;

import dev.ritsem.tool.cli.output.SafeWriter;
import java.io.PrintWriter;

/** A line on standard error that is rewritten on a terminal, and left out elsewhere. */
final class StatusLine {
  /** Set by the launcher script if standard error is a terminal. */
  private static final boolean TERMINAL = Boolean.getBoolean("ritsem.terminal");

  private static final String CLEAR = "\r\033[K";

  private final PrintWriter err;

  StatusLine(PrintWriter err) {
    this.err = err;
  }

  /** Shows a text until the next one. */
  void show(String text) {
    if (TERMINAL) {
      SafeWriter.control(err, CLEAR);
      err.print(text);
      err.flush();
    }
  }

  /** Writes a line that stays. */
  void print(String text) {
    SafeWriter.control(err, TERMINAL ? CLEAR : "");
    err.println(text);
    err.flush();
  }
}
