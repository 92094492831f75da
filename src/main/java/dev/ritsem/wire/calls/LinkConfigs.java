package dev.ritsem.wire.calls;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The topic configs that links set. */
public final class LinkConfigs {
  /** The name of the link that copies a mirror. */
  public static final String LINK = "ritsem.mirror.link";

  /** Whether a topic refuses records and group offsets, because its service moves to a mirror. */
  public static final String FENCED = "ritsem.fenced";

  /**
   * The IDs of the topics whose copy a topic is, the newest first. Their offsets are valid in it.
   */
  public static final String FORMER_IDS = "ritsem.former.topic.ids";

  private LinkConfigs() {}

  /**
   * Parses a value of {@link #FORMER_IDS}.
   *
   * @param value null for none
   * @throws IllegalArgumentException if it is malformed
   */
  public static List<Uuid> formerIds(@Nullable String value) {
    return value == null || value.isEmpty()
        ? List.of()
        : Stream.of(value.split(",")).map(Uuid::fromString).toList();
  }
}
