package dev.ritsem.tool.plan;

/**
 * A line of a file, for messages.
 *
 * @param line the first one is 1
 */
public record FileLine(String file, int line) {
  @Override
  public String toString() {
    return file + ":" + line;
  }
}
