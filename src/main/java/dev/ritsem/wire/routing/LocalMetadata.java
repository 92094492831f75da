package dev.ritsem.wire.routing;

import dev.ritsem.base.BrokerId;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's topics and brokers for a client that has them in memory. Thread-safe; does not
 * block.
 */
public interface LocalMetadata {
  /** Null if there is no such topic. */
  @Nullable TopicLeaders topic(String name);

  /** Null if there is no such topic. */
  @Nullable String topicName(Uuid id);

  /** The names of all topics that are not internal. */
  List<String> topicNames();

  /** The brokers that serve clients. */
  List<BrokerId> brokers();
}
