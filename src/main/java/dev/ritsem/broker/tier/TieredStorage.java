package dev.ritsem.broker.tier;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.DeletedTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.tier.config.TierSettings;
import dev.ritsem.broker.tier.metadata.SegmentHistory;
import dev.ritsem.wire.protocol.WireIds;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tiered storage of a node, like Kafka's RemoteLogManager: finds the replicas of tiered topics,
 * gives their readers the remote records, and has the segments of leaders copied and expired. All
 * work with the storage runs on threads of its own, because plugins block.
 */
public final class TieredStorage {
  private static final Logger logger = LoggerFactory.getLogger(TieredStorage.class);

  private static final long CHECK_INTERVAL_MS = 500;

  private static final int INDEX_PART = 4;

  /** For the chunks that plugins hold for open streams, on the heap. */
  private static final int STREAMS_PART = 4;

  /** Ten minutes by default. */
  private static final long DELETED_AFTER_INTERVALS = 20;

  private final Parts parts;
  private final TierThreads threads;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final SegmentTransfer transfer;
  private final SegmentStreams streams;
  private final RemoteReader reader;
  private final RemoteIndexes indexes;
  private final ObjectScans scans;
  private final RemoteScrubber scrubber;
  private final DeletionCheck.Services deletionChecks;
  private final RemoteTimeSearches searches;
  private final TransferLimit copyLimit;
  private final DeletedTieredTopics deletedTopics;
  private final MetricsSource metrics;

  /** Changed by the timer's thread. */
  private final Map<TopicIdPartition, UploadScheduler> work = new ConcurrentHashMap<>();

  /** As of the timer's last check. */
  private DeletedTopicsImage undeletable = DeletedTopicsImage.EMPTY;

  /**
   * What tiered storage is built with.
   *
   * @param settings as they are now
   */
  public record Parts(
      BrokerId self,
      Replicas replicas,
      ImagePublisher images,
      Controller controller,
      RemoteStorageManager storage,
      RemoteLogMetadataManager metadata,
      Supplier<Settings> settings,
      ClockAndRandomness sources) {}

  public TieredStorage(Parts parts) {
    this(
        parts,
        new TierThreads(parts.settings()),
        INDEX_PART * MemoryArea.REMOTE_INDEXES.bytes(parts.settings().get()));
  }

  /**
   * @param memory bytes for downloaded records
   */
  TieredStorage(Parts parts, TierThreads threads, long memory) {
    this.parts = parts;
    Settings settings = parts.settings().get();
    TierMetrics metrics = new TierMetrics();
    TransferLimit fetchLimit = limit(TierSettings.FETCH_MAX_BYTES_PER_SECOND);

    this.threads = threads;
    this.indexes =
        new RemoteIndexes(
            parts.storage(),
            threads.calls(),
            parts.sources().clock(),
            () ->
                Math.min(memory / INDEX_PART, setting(TierSettings.INDEX_CACHE_TOTAL_SIZE_BYTES)));
    RemoteBatchCache cache = new RemoteBatchCache(memory, parts.sources().clock());
    Downloads downloads =
        new Downloads(
            threads.readers(),
            () ->
                Math.min(
                    cache.downloadsMax(), parts.settings().get().get(TierSettings.READER_THREADS)),
            threads.timer(),
            fetchLimit,
            settings.get(TierSettings.READER_MAX_PENDING_TASKS),
            parts.sources().clock());
    this.streams =
        new SegmentStreams(
            parts.storage(),
            parts.sources().clock(),
            (int) Math.max(1, memory / STREAMS_PART / RemoteBatchCache.PART_BYTES));
    this.scans =
        new ObjectScans(
            parts.storage(), threads.calls(), indexes, this::leads, parts.sources().clock());
    this.deletionChecks =
        new DeletionCheck.Services(
            scans, threads.deletionChecks(), fetchLimit, parts.settings(), parts.sources().clock());
    this.scrubber =
        new RemoteScrubber(scans, threads.scrubber(), parts.settings(), parts.sources().clock());
    this.reader =
        new RemoteReader(streams, threads.calls(), indexes, scans, cache, downloads, metrics);
    this.searches =
        new RemoteTimeSearches(
            threads.decoders(),
            reader,
            indexes,
            threads.searches(),
            threads.timer(),
            () -> setting(TierSettings.LIST_OFFSETS_TIMEOUT_MS),
            threads.waits());
    this.copyLimit = limit(TierSettings.COPY_MAX_BYTES_PER_SECOND);
    this.transfer =
        new SegmentTransfer(
            parts.storage(),
            threads.calls(),
            scans,
            parts.metadata(),
            parts.self(),
            parts.sources(),
            settings.get(TierSettings.CUSTOM_METADATA_MAX_BYTES),
            metrics,
            threads.waits());
    this.deletedTopics =
        new DeletedTieredTopics(
            parts.images(),
            parts.controller(),
            transfer,
            threads.sweeper(),
            parts.sources().clock(),
            () -> DELETED_AFTER_INTERVALS * setting(TierSettings.TASK_INTERVAL_MS),
            threads.waits());
    this.metrics =
        new TierMetricTables(
            work::values,
            metrics,
            threads,
            downloads,
            copyLimit,
            fetchLimit,
            parts.sources().clock());
  }

  /** The metrics of this object, under Kafka's names. */
  public MetricsSource metrics() {
    return metrics;
  }

  private long setting(Setting<Long> setting) {
    return parts.settings().get().get(setting);
  }

  private TransferLimit limit(Setting<Long> bytesPerSecond) {
    return new TransferLimit(parts.sources().clock(), parts.settings(), bytesPerSecond);
  }

  /** Begins; the storage and the metadata are configured. */
  public void start() {
    ScheduledExecutorService timer = threads.timer();
    var _ =
        timer.scheduleWithFixedDelay(
            PeriodicTask.of("check for segments to upload", this::check),
            0,
            CHECK_INTERVAL_MS,
            TimeUnit.MILLISECONDS);
  }

  private boolean leads(org.apache.kafka.common.TopicIdPartition partition) {
    TopicImage topic =
        TopicsImage.of(parts.images().current()).find(WireIds.topicId(partition.topicId()));
    return topic != null && parts.self().equals(topic.leader(partition.partition()));
  }

  /** Ends all work; uploads are interrupted, and repeated by the next leader. Blocks briefly. */
  public void close() {
    threads.close();
    abort();
  }

  /**
   * Like {@link #close}, but does not wait for running tasks. Does nothing after the first call.
   */
  public void abort() {
    if (closed.compareAndSet(false, true)) {
      threads.shutdown();
      reader.close();
      scrubber.close();
      close(parts.metadata());
      close(parts.storage());
    }
  }

  private static void close(Closeable plugin) {
    try {
      plugin.close();
    } catch (IOException e) {
      logger.warn("{} could not be closed", plugin.getClass().getName(), e);
    }
  }

  /** On the timer's thread. */
  @SuppressWarnings("ReferenceEquality")
  private void check() {
    threads.adapt();
    indexes.removeUnused(setting(TierSettings.INDEX_CACHE_TTL_MS));
    streams.closeUnused();
    Set<TopicIdPartition> present = new HashSet<>();
    Set<org.apache.kafka.common.TopicIdPartition> leaders = new HashSet<>();
    Set<org.apache.kafka.common.TopicIdPartition> followers = new HashSet<>();
    for (Partition partition : parts.replicas().all()) {
      PartitionView view = partition.view();
      if (view.config().isTiered() && isCopied(partition.id().topic())) {
        present.add(partition.id());
        UploadScheduler found = work.get(partition.id());
        int epoch = view.config().tieredEpoch();
        boolean isPast = found != null && !found.isOfEpoch(epoch);
        if (found != null && isPast && found.isBusy()) {
          // The topic is tiered again, after this task with what was there before.
          continue;
        }
        if (found == null || found.partition() != partition || isPast) {
          found = begin(partition, epoch);
        }
        if (found.changedTo(view)) {
          (view.role() == Role.LEADER ? leaders : followers).add(found.name());
        }
      }
    }
    if (!leaders.isEmpty() || !followers.isEmpty()) {
      parts.metadata().onPartitionLeadershipChanges(leaders, followers);
    }
    endWithout(present);
    deletePurged();
    deletedTopics.check(parts.replicas().all());
    work.values().forEach(UploadScheduler::charge);
    work.values().forEach(UploadScheduler::runDue);
    List<TieredLog> active =
        work.values().stream().flatMap(one -> one.activeLog().stream()).toList();
    active.forEach(log -> log.deletionCheck().resume());
    scrubber.runDue(active);
  }

  /** As in Kafka, the setting has no effect on the node's own topics. */
  private static boolean isCopied(String topic) {
    return !SystemTopics.isInternal(topic) && !topic.equals(SystemTopics.REMOTE_LOG_METADATA);
  }

  @SuppressWarnings("ReferenceEquality")
  private UploadScheduler begin(Partition partition, int tieredEpoch) {
    TieredLog log =
        new TieredLog(
            partition,
            reader,
            searches,
            deletionChecks,
            scrubber,
            () -> parts.settings().get().get(TierSettings.FETCH_MAX_WAIT_MS),
            tieredEpoch);
    UploadScheduler begun =
        new UploadScheduler(
            new TieredPartition(partition, log, parts.metadata(), transfer, threads.waits()),
            threads,
            copyLimit,
            parts.settings(),
            parts.sources());
    UploadScheduler replaced = work.put(partition.id(), begun);
    if (replaced != null && replaced.partition() != partition) {
      replaced.partition().chargeRemote(0);
    }
    partition.serveRemote(log);
    return begun;
  }

  /** Ends the work for replicas that are gone, or whose topic is not tiered any more. */
  private void endWithout(Set<TopicIdPartition> present) {
    Iterator<UploadScheduler> all = work.values().iterator();
    while (all.hasNext()) {
      UploadScheduler one = all.next();
      if (present.contains(one.partition().id())) {
        continue;
      }
      // A topic that can be undeleted keeps its segments, like one whose replica has moved away.
      boolean exists =
          DeletedTopicsImage.findUnpurged(parts.images().current(), one.partition().id().topicId())
              != null;
      boolean tiered = exists && one.partition().view().config().isTiered();
      if (tiered || !one.wasLeader()) {
        all.remove();
        one.partition().serveRemote(RemoteLog.UNKNOWN);
        forget(one);
      } else if (one.isDeleted()) {
        all.remove();
        forget(one);
      } else if (exists) {
        one.partition().serveRemote(RemoteLog.UNKNOWN);
        one.deleteAll();
      } else {
        one.partition().serveRemote(RemoteLog.UNKNOWN);
        one.stop();
        if (!one.isBusy()) {
          all.remove();
          delete(
              new Deleted(one.name(), one.tieredEpoch(), one.partition().remoteCharge()),
              /* failures= */ 0);
        }
      }
    }
  }

  /**
   * Deletes the segments of purged topics, whose leaders have ended long ago. The first active
   * replica of each partition does it. Only a plugin's metadata need that: {@link
   * DeletedTieredTopics} searches Ritsem's own.
   */
  // Images share the parts that have not changed.
  @SuppressWarnings("ReferenceEquality")
  private void deletePurged() {
    ClusterImage image = parts.images().current();
    DeletedTopicsImage before = undeletable;
    undeletable = DeletedTopicsImage.of(image);
    if (before == undeletable || parts.metadata() instanceof SegmentHistory) {
      return;
    }
    for (DeletedTopic deleted : before.all()) {
      if (TopicImage.isTiered(deleted.topic())
          && DeletedTopicsImage.findUnpurged(image, deleted.id()) == null) {
        deletePurged(deleted.topic(), BrokersImage.of(image));
      }
    }
  }

  private void deletePurged(TopicImage topic, BrokersImage brokers) {
    for (int number = 0; number < topic.partitions().size(); number++) {
      Optional<BrokerId> responsible =
          topic.partitions().get(number).replicas().stream().filter(brokers::isActive).findFirst();
      if (responsible.equals(Optional.of(parts.self()))) {
        var name =
            new org.apache.kafka.common.TopicIdPartition(
                WireIds.uuid(topic.id()), number, topic.name());
        parts.metadata().onPartitionLeadershipChanges(Set.of(name), Set.of());
        delete(new Deleted(name, topic.tieredEpoch(), segments -> {}), /* failures= */ 0);
      }
    }
  }

  /** A partition of a deleted topic, without its replica. */
  private record Deleted(
      org.apache.kafka.common.TopicIdPartition name, int tieredEpoch, IntConsumer charge) {}

  /**
   * Deletes the next slice of segments. Those that are left stay charged. On the timer's thread.
   *
   * @param failures of the attempts just before
   */
  private void delete(Deleted partition, int failures) {
    if (parts.metadata() instanceof SegmentHistory history) {
      int left = history.segmentCount(partition.name());
      if (left == 0) {
        forget(partition);
        return;
      }
      partition.charge().accept(left);
    }
    threads
        .expirations()
        .of(partition.name().topic())
        .execute(() -> deleteSlice(partition, failures));
  }

  /**
   * After a failure the segments are left to {@link DeletedTieredTopics}, unless a plugin has the
   * metadata.
   */
  // A plugin may throw anything.
  private void deleteSlice(Deleted partition, int failures) {
    try {
      List<RemoteLogSegmentMetadata> known =
          TieredPartition.known(parts.metadata(), partition.name(), partition.tieredEpoch());
      // A plugin's segments cannot be counted on the timer's thread.
      int left = known.size();
      threads.onTimer(() -> partition.charge().accept(left));
      boolean hasMore = transfer.deleteSlice(transfer.mark(known));
      threads.onTimer(hasMore ? () -> delete(partition, 0) : () -> forget(partition));
    } catch (Throwable e) {
      HeapExhaustion.report(e);
      if (failures == 0) {
        logger.warn(
            "{}: the remote segments of the deleted topic will be deleted later: {}",
            partition.name().topicPartition(),
            e.toString());
      }
      if (parts.metadata() instanceof SegmentHistory) {
        threads.onTimer(() -> forget(partition));
      } else {
        long intervalMs = setting(TierSettings.TASK_INTERVAL_MS);
        Backoff pauses = new Backoff(intervalMs, DELETED_AFTER_INTERVALS * intervalMs, null);
        var _ =
            threads
                .timer()
                .schedule(
                    () -> delete(partition, failures + 1),
                    pauses.pauseMs(failures + 1),
                    TimeUnit.MILLISECONDS);
      }
    }
  }

  private void forget(Deleted partition) {
    forget(partition.name());
    partition.charge().accept(0);
  }

  private void forget(UploadScheduler ended) {
    forget(ended.name());
    ended.partition().chargeRemote(0);
  }

  private void forget(org.apache.kafka.common.TopicIdPartition name) {
    parts.metadata().onStopPartitions(Set.of(name));
    scans.retain(name, List.of());
  }
}
