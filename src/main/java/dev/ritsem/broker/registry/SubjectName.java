package dev.ritsem.broker.registry;

/**
 * The name of a subject, which stands for one line of versions of a schema. A context is a
 * namespace with its own ids: {@code :.staging:orders-value} is the subject {@code orders-value} in
 * the context {@code .staging}. Without a prefix the subject is in the default context.
 *
 * @param context begins with a dot
 * @param subject without the context; empty if the name stands for the whole context
 */
record SubjectName(String context, String subject) {
  /** The context of names without a prefix. */
  static final String DEFAULT_CONTEXT = ".";

  private static final String PREFIX = ":.";

  static SubjectName of(String text) {
    int end = text.startsWith(PREFIX) ? text.indexOf(':', PREFIX.length()) : -1;
    return end < 0
        ? new SubjectName(DEFAULT_CONTEXT, text)
        : new SubjectName(text.substring(1, end), text.substring(end + 1));
  }

  /** The context of a subject, as the settings of a whole context are named. */
  SubjectName ofContext() {
    return new SubjectName(context, "");
  }

  boolean isInDefaultContext() {
    return context.equals(DEFAULT_CONTEXT);
  }

  /** The one way to write this name. */
  String text() {
    return isInDefaultContext() ? subject : ":" + context + ":" + subject;
  }
}
