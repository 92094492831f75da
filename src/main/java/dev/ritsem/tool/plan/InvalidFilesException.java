package dev.ritsem.tool.plan;

import java.util.List;

/** Errors in files, each with its place. */
public final class InvalidFilesException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int SHOWN_MAX = 20;

  InvalidFilesException(List<String> problems) {
    super(text(problems));
  }

  private static String text(List<String> problems) {
    String shown =
        String.join(
            System.lineSeparator(), problems.subList(0, Math.min(SHOWN_MAX, problems.size())));
    return "the files have errors%n%s%s"
        .formatted(
            shown,
            problems.size() > SHOWN_MAX
                ? "%nand %s more".formatted(problems.size() - SHOWN_MAX)
                : "");
  }
}
