package dev.ritsem.client.internal.source;

import com.google.re2j.Pattern;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.consumer.FetchLimits;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.consumer.ReadPlan;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Converts subscription and settings into the input of a fetch core. */
final class ReadPlans {
  private ReadPlans() {}

  /**
   * The plan for a subscription.
   *
   * @throws IllegalArgumentException if it has no start and {@code auto.offset.reset} is {@code
   *     none}
   */
  static ReadPlan plan(Subscription subscription, ClientConfig settings) {
    Map<TopicPartition, Position> starts = new HashMap<>();
    subscription
        .partitions()
        .forEach((partition, start) -> starts.put(partition, start(start, settings)));
    Position topicStart =
        subscription.pattern().isPresent() || !subscription.topics().isEmpty()
            ? start(subscription.start(), settings)
            : Position.latest();
    Map<TopicPartition, Position> stops = new HashMap<>();
    if (subscription.stop() instanceof StopAt.BeforeOffsets before) {
      before
          .offsets()
          .forEach((partition, offset) -> stops.put(partition, new Position.Known(offset)));
    }
    return new ReadPlan(
        subscription.pattern().map(Pattern::compile),
        subscription.topics(),
        topicStart,
        starts,
        stops,
        stop(subscription.stop()));
  }

  /** The position for a start. */
  static Position start(StartAt start, ClientConfig settings) {
    return switch (start) {
      case StartAt.Earliest _ -> Position.earliest();
      case StartAt.Latest _ -> Position.latest();
      case StartAt.AtOffset at -> new Position.Known(at.offset());
      case StartAt.AtTimestamp at -> new Position.Lookup(at.timestampMs());
      default ->
          reset(settings)
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "the subscription has no start position, and auto.offset.reset is none"));
    };
  }

  private static Optional<Position> stop(StopAt stop) {
    if (stop instanceof StopAt.Never) {
      return Optional.empty();
    }
    return Optional.of(
        stop instanceof StopAt.BeforeTimestamp before
            ? new Position.Lookup(before.timestampMs())
            : Position.latest());
  }

  static Optional<Position> reset(ClientConfig settings) {
    return switch (settings.get(ConsumerKeys.AUTO_OFFSET_RESET)) {
      case "earliest" -> Optional.of(Position.earliest());
      case "latest" -> Optional.of(Position.latest());
      default -> Optional.empty();
    };
  }

  static FetchLimits limits(ClientConfig settings) {
    return limits(settings, settings.get(ConsumerKeys.PREFETCH_BYTES));
  }

  static FetchLimits limits(ClientConfig settings, long prefetchBytes) {
    return new FetchLimits(
        settings.get(ConsumerKeys.FETCH_MIN_BYTES),
        settings.get(ConsumerKeys.FETCH_MAX_BYTES),
        settings.get(ConsumerKeys.MAX_PARTITION_FETCH_BYTES),
        settings.get(ConsumerKeys.FETCH_MAX_WAIT_MS),
        prefetchBytes,
        reset(settings),
        settings.get(ConsumerKeys.ISOLATION_LEVEL).equals("read_committed"),
        settings.get(ConsumerKeys.CHECK_CRCS),
        settings.get(ConsumerKeys.DEFAULT_API_TIMEOUT_MS),
        settings.get(ConnectionKeys.RETRY_BACKOFF_MS),
        settings.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS),
        settings.metadataLimits(settings.get(ConsumerKeys.ALLOW_AUTO_CREATE_TOPICS)));
  }
}
