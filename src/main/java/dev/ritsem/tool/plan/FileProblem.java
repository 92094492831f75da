package dev.ritsem.tool.plan;

/** An error in a file, with its place. */
public final class FileProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  FileProblem(FileLine place, String problem) {
    super(place + ": " + problem);
  }
}
