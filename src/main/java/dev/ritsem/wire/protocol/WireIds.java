package dev.ritsem.wire.protocol;

import dev.ritsem.base.TopicId;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/** Converts ids to and from the type of kafka-clients. */
public final class WireIds {
  private WireIds() {}

  public static TopicId topicId(Uuid id) {
    return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  public static Uuid uuid(TopicId id) {
    return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
  }

  public static Uuid uuid(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
