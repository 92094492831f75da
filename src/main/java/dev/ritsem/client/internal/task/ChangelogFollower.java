package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.wire.record.LogRecord;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the committed records of a changelog partition to a task's store, for a standby or a
 * restore.
 */
final class ChangelogFollower extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(ChangelogFollower.class);

  private final CoreFactory cores;
  private final TopicPartition changelog;
  private final TaskStore store;
  private FetchCore fetch;
  private long lastRecordOffset = -1;
  private long restoredRecords;
  private int partitions;

  ChangelogFollower(CoreFactory cores, int partition, TaskStore store, long nowMs) {
    this.cores = cores;
    this.changelog = new TopicPartition(cores.topics().changelog(), partition);
    this.store = store;
    this.fetch = cores.fetcher(Set.of(), Optional.empty(), nowMs);
  }

  /** Applies what has been fetched. */
  void read(long nowMs) {
    TopicMetadata topic = fetch.metadata().current().usable(changelog.topic());
    if (topic == null) {
      return;
    }
    partitions = topic.partitions().size();
    if (!topic.id().equals(store.changelogId())) {
      if (store.position() > 0) {
        LOG.warn("Discarding the local copy of {}: the topic was recreated", changelog);
      }
      store.reset(topic.id());
      fetch.unassign(changelog);
    }
    if (fetch.assignments().isEmpty()) {
      fetch.assign(
          changelog,
          store.position() == 0 ? Position.earliest() : new Position.Known(store.position()));
    }
    for (FetchedRecords records = fetch.ready(); records != null; records = fetch.ready()) {
      apply(records);
    }
    if (fetch.failure() instanceof OffsetOutOfRangeException) {
      startOver("its offset %s is outside of the log".formatted(store.position()), nowMs);
    }
  }

  private void apply(FetchedRecords records) {
    StoreChanges changes = new StoreChanges();
    for (LogRecord record = records.next(); record != null; record = records.next()) {
      changes.put(changelog, record);
      lastRecordOffset = record.offset();
      restoredRecords++;
    }
    fetch.onConsumed(records);
    store.apply(changes, store.totalsAfter(changes), fetch.progress(changelog).position());
  }

  void startOver(String reason, long nowMs) {
    LOG.warn("Rebuilding the local copy of {}: {}", changelog, reason);
    store.reset(store.changelogId());
    fetch = cores.fetcher(Set.of(), Optional.empty(), nowMs);
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    fetch.metadata().want(changelog.topic());
    poll.accept(fetch);
    rethrow(fetch.failure());
  }

  @Override
  public void report(MetricSample sample) {
    sample.add(StreamMetric.STATE_RECORDS_RESTORED, restoredRecords);
  }

  TopicPartition changelog() {
    return changelog;
  }

  /** The changelog's partition count, once a record has been read. */
  int partitions() {
    return partitions;
  }

  long lastRecordOffset() {
    return lastRecordOffset;
  }

  /** Returns -1 while the end is unknown. */
  long endOffset() {
    return fetch.progress(changelog).endOffset();
  }
}
