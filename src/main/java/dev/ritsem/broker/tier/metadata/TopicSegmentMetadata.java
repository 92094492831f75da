package dev.ritsem.broker.tier.metadata;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata of remote segments in the topic {@code __remote_log_metadata}, the counterpart of
 * Kafka's TopicBasedRemoteLogMetadataManager: the same records, but read and written by the node
 * itself. A missing topic or leader delays writes and reads; it never ends the node.
 *
 * <p>Methods do not block. Reads of a partition that is not {@link #isReady ready} fail with a
 * {@link ReplicaNotAvailableException}.
 */
public final class TopicSegmentMetadata implements RemoteLogMetadataManager, SegmentHistory {
  /** Also how long something may take before it is logged. */
  private static final long CHECK_MS = 1_000;

  private static final long FIRST_PAUSE_MS = 50;
  private static final long LONGEST_PAUSE_MS = 2_000;
  private static final Logger log = LoggerFactory.getLogger(TopicSegmentMetadata.class);

  private final Parts parts;
  private final MetadataTopic topic;
  private final MetadataProgress progress = new MetadataProgress();
  private final MetadataReader reader;
  private final MetadataWriter writer;
  private final ImagePublisher.Subscription subscription;
  private final AtomicBoolean checkScheduled = new AtomicBoolean();

  /** The topic in the last image. */
  private volatile @Nullable TopicImage seen;

  private volatile boolean closed;

  /** What was waited for at the last check; used by one check after the other. */
  private volatile Set<String> problemsBefore = Set.of();

  private volatile Set<String> problemsLogged = Set.of();

  /**
   * What it needs of the node.
   *
   * @param timer runs a task after some ms; tasks only start others on the executor
   * @param executor sends requests, decodes records and completes writes; may run several tasks
   */
  public record Parts(
      BrokerClient brokers,
      ImagePublisher images,
      Controller controller,
      Clock clock,
      RandomGenerator random,
      Timers timer,
      Executor executor) {}

  public TopicSegmentMetadata(Parts parts, MetadataTopicSettings settings) {
    this.parts = parts;
    Backoff pauses = new Backoff(FIRST_PAUSE_MS, LONGEST_PAUSE_MS, parts.random());
    Timers timer =
        (delayMs, task) -> parts.timer().afterMs(delayMs, () -> parts.executor().execute(task));
    this.topic = new MetadataTopic(parts.images(), parts.controller(), settings, timer, pauses);
    this.reader =
        new MetadataReader(
            topic, progress, parts.brokers(), parts.clock(), pauses, timer, parts.executor());
    this.writer =
        new MetadataWriter(
            topic,
            progress,
            parts.brokers(),
            parts.clock(),
            settings.consumeWaitMs(),
            pauses,
            timer,
            parts.executor());
    this.subscription = parts.images().subscribe(image -> onImage());
  }

  /** Not needed: the settings are an argument of the constructor. */
  @Override
  public void configure(Map<String, ?> configs) {}

  // An image never changes.
  @SuppressWarnings("ReferenceEquality")
  private void onImage() {
    TopicImage now = topic.image();
    if (now != null && now != seen) {
      seen = now;
      parts.executor().execute(() -> follow(now));
    }
  }

  private void follow(TopicImage image) {
    if (progress.setTopic(image.id(), image.partitions().size())) {
      log.error(
          "Topic {} was deleted and recreated: earlier remote segments are no longer"
              + " tracked and will remain in remote storage",
          MetadataTopic.NAME);
    }
    reader.wake();
    writer.wake();
  }

  /** Creates the topic if it does not exist, and tries until it does. Does not block. */
  public void createTopic() {
    topic.create();
  }

  // ---- Which partitions this node needs

  @Override
  public void onPartitionLeadershipChanges(
      Set<TopicIdPartition> leaders, Set<TopicIdPartition> followers) {
    Set<TopicIdPartition> needed = new HashSet<>(leaders);
    needed.addAll(followers);
    if (!needed.isEmpty() && !closed) {
      progress.assign(needed);
      topic.create();
      reader.wake();
      scheduleCheck();
    }
  }

  @Override
  public void onStopPartitions(Set<TopicIdPartition> partitions) {
    progress.stop(partitions).forEach(write -> write.complete(null));
  }

  @Override
  public void readAgain(TopicIdPartition partition) {
    progress.restart(partition).forEach(write -> write.complete(null));
    reader.wake();
  }

  @Override
  public boolean isReady(TopicIdPartition partition) {
    return progress.segments(partition).isPresent();
  }

  @Override
  public Optional<String> waitsFor(TopicIdPartition partition) {
    return progress.isTracked(partition) && topic.image() == null
        ? Optional.of(topic.problem())
        : progress.waitsFor(partition);
  }

  @Override
  public int segmentCount(TopicIdPartition partition) {
    return progress.segmentCount(partition);
  }

  // ---- Writes

  @Override
  public CompletableFuture<Void> addRemoteLogSegmentMetadata(RemoteLogSegmentMetadata segment) {
    if (segment.state() != RemoteLogSegmentState.COPY_SEGMENT_STARTED) {
      throw new IllegalArgumentException(
          "A new segment must be in state COPY_SEGMENT_STARTED, not " + segment.state());
    }
    return write(segment);
  }

  @Override
  public CompletableFuture<Void> updateRemoteLogSegmentMetadata(
      RemoteLogSegmentMetadataUpdate update) {
    if (update.state() == RemoteLogSegmentState.COPY_SEGMENT_STARTED) {
      throw new IllegalArgumentException("COPY_SEGMENT_STARTED is only valid for a new segment");
    }
    return write(update);
  }

  @Override
  public CompletableFuture<Void> putRemotePartitionDeleteMetadata(
      RemotePartitionDeleteMetadata deletion) {
    return write(deletion);
  }

  private CompletableFuture<Void> write(RemoteLogMetadata metadata) {
    CompletableFuture<Void> written = writer.write(metadata);
    scheduleCheck();
    return written;
  }

  // ---- Reads

  private PartitionSegments segments(TopicIdPartition partition)
      throws RemoteResourceNotFoundException {
    Optional<PartitionSegments> segments = progress.segments(partition);
    if (segments.isPresent()) {
      return segments.get();
    }
    if (progress.isTracked(partition)) {
      throw new ReplicaNotAvailableException(
          "The remote segment metadata of %s is not loaded yet: %s"
              .formatted(partition, waitsFor(partition).orElse("loading is in progress")));
    }
    throw new RemoteResourceNotFoundException("This node has no replica of " + partition);
  }

  @Override
  public Optional<RemoteLogSegmentMetadata> remoteLogSegmentMetadata(
      TopicIdPartition partition, int epoch, long offset) throws RemoteResourceNotFoundException {
    return segments(partition).find(epoch, offset);
  }

  @Override
  public Optional<RemoteLogSegmentMetadata> nextSegmentWithTxnIndex(
      TopicIdPartition partition, int epoch, long offset) throws RemoteResourceNotFoundException {
    return segments(partition).findWithTransactionIndex(epoch, offset);
  }

  @Override
  public Optional<Long> highestOffsetForEpoch(TopicIdPartition partition, int epoch)
      throws RemoteResourceNotFoundException {
    return segments(partition).highestOffset(epoch);
  }

  @Override
  public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(TopicIdPartition partition)
      throws RemoteResourceNotFoundException {
    return segments(partition).all().iterator();
  }

  @Override
  public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(
      TopicIdPartition partition, int epoch) throws RemoteResourceNotFoundException {
    return segments(partition).all(epoch).iterator();
  }

  @Override
  public long deletedUpTo(TopicIdPartition partition) throws RemoteResourceNotFoundException {
    return segments(partition).deletedUpTo();
  }

  @Override
  public long remoteLogSize(TopicIdPartition partition, int epoch)
      throws RemoteResourceNotFoundException {
    return segments(partition).all(epoch).stream()
        .mapToLong(RemoteLogSegmentMetadata::segmentSizeInBytes)
        .sum();
  }

  // ---- Time limits, and problems for the log

  private void scheduleCheck() {
    if (checkScheduled.compareAndSet(false, true)) {
      parts.timer().afterMs(CHECK_MS, () -> parts.executor().execute(this::check));
    }
  }

  private void check() {
    checkScheduled.set(false);
    if (closed) {
      return;
    }
    writer.expire();
    Map<String, List<Integer>> problems = new TreeMap<>(progress.problems());
    problems.putAll(writer.problems());
    if (topic.image() == null) {
      problems.put(topic.problem(), List.of());
    }
    Set<String> logged = new HashSet<>(problemsLogged);
    logged.retainAll(problems.keySet());
    problems.forEach((problem, partitions) -> {
      if (problemsBefore.contains(problem) && logged.add(problem)) {
        report(problem, partitions);
      }
    });
    problemsBefore = Set.copyOf(problems.keySet());
    problemsLogged = logged;
    if (!progress.isEmpty() || !writer.isIdle()) {
      scheduleCheck();
    }
  }

  private static void report(String problem, List<Integer> partitions) {
    String line =
        "Remote segment metadata is delayed: "
            + (partitions.isEmpty()
                ? problem
                : "%s %s %s".formatted(MetadataTopic.NAME, partitions, problem));
    if (problem.equals(MetadataProgress.READING)) {
      log.info(line);
    } else {
      log.warn(line);
    }
  }

  @Override
  public void close() {
    closed = true;
    subscription.cancel();
    reader.close();
    writer.close();
  }
}
