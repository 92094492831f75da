package dev.ritsem.broker.tier;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.FindTieredTopics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.tier.metadata.LeftSegments;
import dev.ritsem.wire.protocol.WireIds;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the remote segments of topics that were purged, or are not tiered any more, if the
 * leaders of their partitions ended before they could. The leaders of the metadata topic do this:
 * each one searches its partitions when it becomes leader, after topics were deleted, and once a
 * day, because a leader that was cut off may have gone on copying. For the timer's thread, except
 * for the searches themselves.
 */
final class DeletedTieredTopics {
  private static final Logger logger = LoggerFactory.getLogger(DeletedTieredTopics.class);

  private static final long AGAIN_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final Duration CONTROLLER_LIMIT = Duration.ofMinutes(2);

  private final ImagePublisher images;
  private final Controller controller;
  private final SegmentTransfer transfer;
  private final Executor threads;
  private final Clock clock;
  private final LongSupplier waitMs;
  private final BlockingWaits waits;
  private final Map<TopicIdPartition, Search> searches = new HashMap<>();
  private ClusterImage seen = ClusterImage.EMPTY;

  /** The searches of one partition of the metadata topic, in one leader epoch. */
  private static final class Search {
    private final int leaderEpoch;
    private volatile boolean busy;
    private volatile long nextNanos;

    /** When the topics that were deleted last are due. */
    private long lastDueNanos;

    Search(int leaderEpoch, long firstNanos) {
      this.leaderEpoch = leaderEpoch;
      this.nextNanos = firstNanos;
      this.lastDueNanos = firstNanos;
    }

    /** Never postpones a search: topics may be deleted all the time. */
    void alsoAt(long dueNanos) {
      lastDueNanos = dueNanos;
      if (nextNanos - dueNanos > 0) {
        nextNanos = dueNanos;
      }
    }
  }

  /**
   * @param threads for searches and deletions; each page of segments is a task, so that partitions
   *     take turns
   * @param waitMs time for the leaders of a deleted topic, which usually delete its segments
   */
  DeletedTieredTopics(
      ImagePublisher images,
      Controller controller,
      SegmentTransfer transfer,
      Executor threads,
      Clock clock,
      LongSupplier waitMs,
      BlockingWaits waits) {
    this.images = images;
    this.controller = controller;
    this.transfer = transfer;
    this.threads = threads;
    this.clock = clock;
    this.waitMs = waitMs;
    this.waits = waits;
  }

  /** Starts the searches that are due. */
  void check(Iterable<? extends Partition> replicas) {
    check(replicas, wereDeleted());
  }

  /**
   * @param deleted whether topics were deleted since the last check
   */
  void check(Iterable<? extends Partition> replicas, boolean deleted) {
    Set<TopicIdPartition> led = new HashSet<>();
    for (Partition partition : replicas) {
      PartitionView view = partition.view();
      if (view.role() == Role.LEADER
          && view.log() != null
          && partition.id().topic().equals(SystemTopics.REMOTE_LOG_METADATA)) {
        led.add(partition.id());
        Search search = searches.get(partition.id());
        if (search == null || search.leaderEpoch != view.leaderEpoch()) {
          search = new Search(view.leaderEpoch(), later());
          searches.put(partition.id(), search);
        } else if (deleted) {
          search.alsoAt(later());
        }
        runIfDue(partition, search);
      }
    }
    searches.keySet().retainAll(led);
  }

  private long later() {
    return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs.getAsLong());
  }

  /** Whether a tiered topic is missing that was there before, or is not tiered any more. */
  // An image never changes.
  @SuppressWarnings("ReferenceEquality")
  private boolean wereDeleted() {
    ClusterImage now = images.current();
    ClusterImage before = seen;
    seen = now;
    return now != before
        && DeletedTopicsImage.allUnpurged(before)
            .anyMatch(topic ->
                TopicImage.isTiered(topic)
                    && !TopicImage.isTiered(DeletedTopicsImage.findUnpurged(now, topic.id())));
  }

  private void runIfDue(Partition partition, Search search) {
    if (!search.busy && search.nextNanos - clock.nanoTime() <= 0) {
      search.busy = true;
      long now = clock.nanoTime();
      search.nextNanos = search.lastDueNanos - now > 0 ? later() : now + AGAIN_NANOS;
      threads.execute(() -> run(partition, search, 0));
    }
  }

  // A plugin may throw anything; the next attempt follows.
  private void run(Partition partition, Search search, long offset) {
    boolean goesOn = false;
    try {
      long next = deletePage(partition, search, offset);
      if (next < Long.MAX_VALUE) {
        threads.execute(() -> run(partition, search, next));
        goesOn = true;
      }
    } catch (InterruptedException | RuntimeException | IOException | RemoteStorageException e) {
      logger.warn(
          "Cannot delete the remote segments of deleted topics; retrying in {} ms",
          waitMs.getAsLong(),
          e);
      search.nextNanos = later();
    } finally {
      if (!goesOn) {
        search.busy = false;
      }
    }
  }

  /** Returns where the search goes on, like {@link LeftSegments.Page#next}. */
  private long deletePage(Partition partition, Search search, long offset)
      throws RemoteStorageException, IOException, InterruptedException {
    PartitionView view = partition.view();
    LogView log = view.log();
    if (log == null || view.role() != Role.LEADER || view.leaderEpoch() != search.leaderEpoch) {
      search.nextNanos = later();
      return Long.MAX_VALUE;
    }
    ClusterImage image = images.current();
    LeftSegments.Page page =
        LeftSegments.in(
            log,
            partition.id().partition(),
            owner ->
                !TopicImage.isTiered(
                    DeletedTopicsImage.findUnpurged(image, WireIds.topicId(owner.topicId()))),
            Math.max(offset, log.logStartOffset()),
            OperationLimit.LEFT_SEGMENTS.bytes() / RemoteLog.SEGMENT_HEAP_BYTES);
    if (!delete(page.segments(), image)) {
      search.nextNanos = later();
    }
    return page.next();
  }

  /** Returns false if some must be deleted later. */
  private boolean delete(List<RemoteLogSegmentMetadata> left, ClusterImage image)
      throws RemoteStorageException, IOException, InterruptedException {
    if (left.isEmpty()) {
      return true;
    }
    // This node's image may be old, and lack new topics.
    Set<TopicId> tiered =
        new HashSet<>(
            waits.await(
                controller.ask(
                    new FindTieredTopics(
                        left.stream().map(DeletedTieredTopics::topic).distinct().toList())),
                CONTROLLER_LIMIT,
                "cannot get the tiered topics from the controller"));
    left.removeIf(segment ->
        tiered.contains(topic(segment))
            || isOfPresent(DeletedTopicsImage.findUnpurged(image, topic(segment)), segment));
    if (left.isEmpty()) {
      return true;
    }
    boolean complete = transfer.deleteAll(left);
    logger.info(
        "Found {} leftover remote segments of topics that are deleted or no longer" + " tiered: {}",
        left.size(),
        complete ? "deleted them" : "segments that may still be uploading will be deleted later");
    return complete;
  }

  /** Whether a segment was copied since this node saw that its topic is not tiered any more. */
  private static boolean isOfPresent(@Nullable TopicImage topic, RemoteLogSegmentMetadata segment) {
    return topic != null && SegmentIds.tieredEpoch(segment) >= topic.tieredEpoch();
  }

  private static TopicId topic(RemoteLogSegmentMetadata segment) {
    return WireIds.topicId(segment.topicIdPartition().topicId());
  }
}
