package dev.ritsem.client.internal.browse;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.MetadataResponseData;

/** The metadata of topics for a series of single records, so that not each asks. Thread-safe. */
final class RecentMetadata {
  /** Short, because a record that goes to a former leader is not sent again. */
  private static final Duration AGE_MAX = Duration.ofSeconds(1);

  private final ClusterClient cluster;
  private final Clock clock;
  private final Map<String, CompletionStage<MetadataResponseData>> byTopic = new HashMap<>();
  private long clearedNanos;

  RecentMetadata(ClusterClient cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.clearedNanos = clock.nanoTime();
  }

  synchronized CompletionStage<MetadataResponseData> of(String topic) {
    long now = clock.nanoTime();
    if (now - clearedNanos >= AGE_MAX.toNanos()) {
      byTopic.clear();
      clearedNanos = now;
    }
    return byTopic.computeIfAbsent(topic, name -> cluster.metadata(List.of(name)));
  }
}
