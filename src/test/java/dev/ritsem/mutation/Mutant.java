package dev.ritsem.mutation;

/**
 * A change that PIT makes to a method. It has no line number, so that a list of survivors remains
 * valid while other methods change.
 *
 * @param method as {@code Class.method}; a lambda counts as the method that contains it
 * @param mutator PIT's name without its suffix, such as {@code NegateConditionals}
 */
record Mutant(String method, String mutator) {
  /** From the names in PIT's report. */
  static Mutant of(String className, String methodName, String mutatorClass) {
    return new Mutant(
        simpleName(className) + "." + methodName.replaceAll("lambda\\$(.+)\\$\\d+", "$1"),
        simpleName(mutatorClass).replaceAll("(Vals)?Mutator$", ""));
  }

  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  @Override
  public String toString() {
    return method + " " + mutator;
  }
}
