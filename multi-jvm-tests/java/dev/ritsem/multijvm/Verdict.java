package dev.ritsem.multijvm;

import java.io.File;
import java.util.List;

/**
 * The result of a {@link ExternalProgram} process.
 *
 * @param command its command line
 * @param exitCode 0 if all checks passed
 * @param out its standard output
 * @param err its standard error
 */
public record Verdict(List<String> command, int exitCode, String out, String err) {
  public Verdict {
    command = List.copyOf(command);
  }

  /** Itself, if the exit code is 0. */
  public Verdict mustSucceed() {
    if (exitCode != 0) {
      throw new AssertionError("exit code " + exitCode + ": " + this);
    }
    return this;
  }

  @Override
  public String toString() {
    // The class path has thousands of characters and does not help.
    List<String> shown =
        command.stream().filter(word -> !word.contains(".jar" + File.pathSeparator)).toList();
    return String.join(" ", shown)
        + "\n-- exit code "
        + exitCode
        + "\n-- standard output\n"
        + out
        + "\n-- standard error\n"
        + err;
  }
}
