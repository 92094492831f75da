package dev.ritsem.wire.calls;

import org.jspecify.annotations.Nullable;

/**
 * A change of the cluster's metadata.
 *
 * @param version of the first image in which it was seen
 * @param time in ms
 * @param kind {@code node}, {@code topic}, {@code config}, {@code leader}, {@code damage} or {@code
 *     access}
 * @param subject the topic or node
 * @param client that has requested it; null if none has, or if it is not known
 */
public record RecordedChange(
    long version, long time, String kind, String subject, String text, @Nullable String client) {
  /** The kind of changes about suspect logs, of which nodes and clients record different ones. */
  public static final String DAMAGE = "damage";

  /** The kind of changes of leaders. */
  public static final String LEADER = "leader";

  private static final int TEXT_MAX = 500;

  public RecordedChange {
    subject = cut(subject);
    text = cut(text);
    client = client == null ? null : cut(client);
  }

  public RecordedChange(long version, long time, String kind, String subject, String text) {
    this(version, time, kind, subject, text, null);
  }

  private static String cut(String text) {
    if (text.length() <= TEXT_MAX) {
      return text;
    }
    // Half of a character would make the change unwritable, and with it all of its commit.
    int end = Character.isHighSurrogate(text.charAt(TEXT_MAX - 2)) ? TEXT_MAX - 2 : TEXT_MAX - 1;
    return text.substring(0, end) + "…";
  }

  /** Whether the subject was too long, so that its end names nothing. */
  public boolean hasCutSubject() {
    return subject.length() >= TEXT_MAX - 1 && subject.endsWith("…");
  }

  /**
   * Whether this is what a node has seen at another time. It may have seen several changes of a
   * client as one.
   */
  public boolean covers(RecordedChange seen) {
    return kind.equals(seen.kind)
        && subject.equals(seen.subject)
        && ((client != null && !kind.equals(DAMAGE)) || text.equals(seen.text));
  }
}
