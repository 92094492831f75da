package dev.ritsem.tool.cli.output;

import java.io.PrintWriter;
import java.util.Locale;

/**
 * Writes text that may contain what clients have chosen: names, and the content of records. Control
 * characters could command the terminal, so they are written as JSON and YAML escape them. Only
 * line ends and tabs remain.
 */
public final class SafeWriter extends PrintWriter {
  private final PrintWriter terminal;

  /**
   * @param flushesLines whether each line is flushed, as on standard error
   */
  public SafeWriter(PrintWriter terminal, boolean flushesLines) {
    super(terminal, flushesLines);
    this.terminal = terminal;
  }

  /** Sends a control sequence of this program to the terminal behind a writer. */
  public static void control(PrintWriter writer, String sequence) {
    (writer instanceof SafeWriter safe ? safe.terminal : writer).print(sequence);
  }

  /** A text as it is written, and with escaped line ends and tabs. */
  public static String oneLine(String text) {
    return escaped(text).replace("\r", "\\r").replace("\n", "\\n").replace("\t", "\\t");
  }

  @Override
  public void write(int character) {
    write(String.valueOf((char) character));
  }

  @Override
  public void write(char[] characters, int from, int length) {
    write(new String(characters, from, length));
  }

  @Override
  public void write(String text, int from, int length) {
    terminal.write(escaped(text.substring(from, from + length)));
  }

  private static String escaped(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      boolean isLayout = next == '\n' || next == '\t' || text.startsWith("\r\n", i);
      if (Character.isISOControl(next) && !isLayout) {
        safe.append(String.format(Locale.ROOT, "\\u%04x", (int) next));
      } else {
        safe.append(next);
      }
    }
    return safe.toString();
  }
}
