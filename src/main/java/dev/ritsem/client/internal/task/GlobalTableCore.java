package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.PartitionAssignment;
import dev.ritsem.client.internal.consumer.ReadProgress;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.wire.record.LogRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads a global table from the start of its topic, and then keeps it up to date. */
final class GlobalTableCore extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(GlobalTableCore.class);

  private final String topic;
  private final Store rows;
  private final FetchCore fetch;
  private final StartupWait waiting;

  /**
   * The first end offset seen. It includes open transactions, because committed rows can hide
   * behind them.
   */
  private final Map<TopicPartition, Long> loadUntil = new HashMap<>();

  private @Nullable Uuid topicId;
  private boolean loaded;
  private boolean hasSkipped;

  GlobalTableCore(CoreFactory cores, String topic, Store rows, long nowMs) {
    this.topic = topic;
    this.rows = rows;
    this.fetch = cores.fetcher(Set.of(topic), Optional.empty(), nowMs);
    this.waiting = new StartupWait(cores);
    // An earlier copy may have missed tombstones that have expired since.
    rows.clear();
  }

  boolean isLoaded() {
    return loaded;
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    checkTopicId();
    for (FetchedRecords records = fetch.ready(); records != null; records = fetch.ready()) {
      apply(records);
      fetch.onConsumed(records);
    }
    poll.accept(fetch);
    rethrow(fetch.failure());
    if (!loaded) {
      String obstacle = obstacle();
      waiting.outage(fetch.metadata().outage(), nowMs);
      waiting.update(obstacle, nowMs);
      loaded = obstacle == null;
    }
  }

  private void apply(FetchedRecords records) {
    StoreChanges changes = new StoreChanges();
    for (LogRecord record = records.next(); record != null; record = records.next()) {
      if (record.key() != null) {
        changes.put(records.partition(), record);
      } else if (!hasSkipped) {
        hasSkipped = true;
        LOG.warn(
            "The global table ignores records without a key, such as that at offset {} of {}",
            record.offset(),
            records.partition());
      }
    }
    rows.apply(changes);
  }

  private void checkTopicId() {
    TopicMetadata current = fetch.metadata().current().usable(topic);
    if (current != null) {
      if (topicId != null && !topicId.equals(current.id())) {
        throw new IllegalStateException(
            "The topic of the global table %s was recreated. Restart the instance to reload it."
                .formatted(topic));
      }
      topicId = current.id();
    }
  }

  private @Nullable String obstacle() {
    if (fetch.assignments().isEmpty()) {
      return "The topic of the global table %s was not found.".formatted(topic);
    }
    long left = 0;
    for (PartitionAssignment reader : fetch.assignments()) {
      ReadProgress progress = fetch.progress(reader.partition());
      if (progress.endOffset() < 0) {
        return "The leader of %s has not responded.".formatted(reader.partition());
      }
      left +=
          Math.max(
              0,
              loadUntil.computeIfAbsent(reader.partition(), any -> progress.endOffset())
                  - progress.position());
    }
    return left == 0
        ? null
        : "The global table %s has %s offsets left to load.".formatted(topic, left);
  }
}
