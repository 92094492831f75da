package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a topic in a client's request, by name or by id.
 *
 * @param name null if the topic is given by id
 * @param id {@link TopicId#ZERO} if the topic is given by name
 */
public record TopicRef(@Nullable String name, TopicId id) implements Comparable<TopicRef> {
  private static final Comparator<TopicRef> ORDER =
      Comparator.comparing(TopicRef::id)
          .thenComparing(TopicRef::name, Comparator.nullsFirst(Comparator.naturalOrder()));

  /** With an order, hash tables stay fast although clients choose the hashes. */
  @Override
  public int compareTo(TopicRef other) {
    return ORDER.compare(this, other);
  }

  public static TopicRef named(String name) {
    return new TopicRef(name, TopicId.ZERO);
  }

  public static TopicRef of(TopicId id) {
    return new TopicRef(null, id);
  }
}
