package dev.ritsem.client.internal.browse;

import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.MetadataResponseData;

/** The metadata of topics for a series of single records, so that not each asks. Thread-safe. */
final class RecentMetadata {
  /** Short, because a record that goes to a former leader is not sent again. */
  private static final Duration AGE_MAX = Duration.ofSeconds(1);

  private final ClusterClient cluster;
  private final Clock clock;
  private final Map<String, Asked> byTopic = new ConcurrentHashMap<>();

  private record Asked(long nanos, CompletionStage<MetadataResponseData> response) {}

  RecentMetadata(ClusterClient cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  CompletionStage<MetadataResponseData> of(String topic) {
    long now = clock.nanoTime();
    Asked asked = byTopic.get(topic);
    if (asked == null || now - asked.nanos() >= AGE_MAX.toNanos()) {
      asked = new Asked(now, cluster.metadata(List.of(topic)));
      byTopic.put(topic, asked);
    }
    return asked.response();
  }
}
