package dev.ritsem.broker.tier;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.concurrent.BlockingWaits;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.log.ClosedSegment;
import dev.ritsem.broker.log.IndexCrcs;
import dev.ritsem.broker.tier.TierMetrics.Event;
import dev.ritsem.broker.tier.config.TierSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies segments to the remote storage, and deletes them there, in steps that survive a crash: the
 * metadata names a segment before its first byte is stored, and until its last one is deleted. So
 * nothing is in the storage that the metadata does not know. Blocks.
 */
final class SegmentTransfer {
  private static final Logger logger = LoggerFactory.getLogger(SegmentTransfer.class);

  /** For the rest of a copy besides the upload, and for clocks that differ. */
  private static final long ABANDONED_MS = TimeUnit.MINUTES.toMillis(30);

  private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Duration METADATA_LIMIT = Duration.ofMinutes(2);

  private final RemoteStorageManager storage;
  private final StorageCalls calls;
  private final ObjectScans scans;
  private final RemoteLogMetadataManager metadata;
  private final BrokerId self;
  private final ClockAndRandomness sources;
  private final int customMetadataBytesMax;
  private final TierMetrics metrics;
  private final BlockingWaits waits;

  SegmentTransfer(
      RemoteStorageManager storage,
      StorageCalls calls,
      ObjectScans scans,
      RemoteLogMetadataManager metadata,
      BrokerId self,
      ClockAndRandomness sources,
      int customMetadataBytesMax,
      TierMetrics metrics,
      BlockingWaits waits) {
    this.storage = storage;
    this.calls = calls;
    this.scans = scans;
    this.metadata = metadata;
    this.self = self;
    this.sources = sources;
    this.customMetadataBytesMax = customMetadataBytesMax;
    this.metrics = metrics;
    this.waits = waits;
  }

  /** The node that copies. */
  BrokerId self() {
    return self;
  }

  /** The plugin's metadata of a segment is larger than allowed, and so would be that of others. */
  static final class CustomMetadataException extends RemoteStorageException {
    private static final long serialVersionUID = 1L;

    CustomMetadataException(String message) {
      super(message);
    }
  }

  /** The storage has accepted a segment, but does not return it intact. */
  static final class DamagedUploadException extends RemoteStorageException {
    private static final long serialVersionUID = 1L;

    DamagedUploadException(String message) {
      super(message);
    }
  }

  /**
   * Copies a segment and reads it back. Only then does it count as finished, which allows replicas
   * to delete their local records.
   *
   * @param indexes as they were verified; their files may be damaged before they are read
   * @param tieredEpoch of the topic
   * @return the finished remote segment
   * @throws RemoteStorageException if the storage fails; then nothing remains of the segment there,
   *     or its deletion is repeated later
   * @throws IOException if the metadata cannot be written; then the copy may exist
   */
  RemoteLogSegmentMetadata copy(
      TopicIdPartition partition, ClosedSegment segment, IndexCrcs indexes, int tieredEpoch)
      throws RemoteStorageException, IOException, InterruptedException {
    RemoteLogSegmentMetadata started = describe(partition, segment, indexes, tieredEpoch);
    metrics.count(partition.topic(), Event.COPY_REQUESTS, 1);
    await(metadata.addRemoteLogSegmentMetadata(started));
    Optional<CustomMetadata> stored = Optional.empty();
    try {
      Optional<CustomMetadata> custom =
          calls.run(
              segment.sizeInBytes(), () -> storage.copyLogSegmentData(started, files(segment)));
      check(partition, custom);
      stored = custom;
      verify(
          started.createWithUpdates(
              update(started, stored, RemoteLogSegmentState.COPY_SEGMENT_FINISHED)),
          indexes);
    } catch (RemoteStorageException | IOException | RuntimeException e) {
      metrics.count(partition.topic(), Event.COPY_ERRORS, 1);
      deleteFailed(
          started.createWithUpdates(
              update(started, stored, RemoteLogSegmentState.COPY_SEGMENT_STARTED)));
      throw e;
    }
    RemoteLogSegmentMetadataUpdate finished =
        update(started, stored, RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
    await(metadata.updateRemoteLogSegmentMetadata(finished));
    metrics.count(partition.topic(), Event.COPY_BYTES, segment.sizeInBytes());
    return started.createWithUpdates(finished);
  }

  private void verify(RemoteLogSegmentMetadata uploaded, IndexCrcs indexes)
      throws RemoteStorageException, IOException {
    List<OffsetRange> damaged = scans.scan(uploaded).damaged();
    if (!damaged.isEmpty()) {
      throw new DamagedUploadException(
          "offsets %s of %s are damaged or missing when the upload is read back"
              .formatted(damaged.get(0), uploaded.topicIdPartition().topicPartition()));
    }
    if (!scans.hasIndexes(uploaded, indexes)) {
      throw new DamagedUploadException(
          "an index of the segment at offset %s of %s is damaged when the upload is read back"
              .formatted(uploaded.startOffset(), uploaded.topicIdPartition().topicPartition()));
    }
    scans.scanned(uploaded);
  }

  private RemoteLogSegmentMetadata describe(
      TopicIdPartition partition, ClosedSegment segment, IndexCrcs indexes, int tieredEpoch) {
    Uuid id = SegmentIds.of(sources.ids().nextUuid(), tieredEpoch, indexes.hasTransactions());
    return new RemoteLogSegmentMetadata(
        new RemoteLogSegmentId(partition, id),
        segment.baseOffset(),
        segment.endOffset() - 1,
        segment.maxTimestamp(),
        self.value(),
        sources.clock().nowMs(),
        segment.sizeInBytes(),
        epochsWithin(segment),
        segment.transactionIndex() == null);
  }

  /** The epochs of the segment's own records; the first one begins with the segment. */
  private static Map<Integer, Long> epochsWithin(ClosedSegment segment) {
    Map<Integer, Long> epochs = new TreeMap<>();
    int before = -1;
    for (OffsetAndEpoch epoch : segment.epochs()) {
      if (epoch.offset() <= segment.baseOffset()) {
        before = epoch.leaderEpoch();
      } else {
        epochs.put(epoch.leaderEpoch(), epoch.offset());
      }
    }
    if (before >= 0 || epochs.isEmpty()) {
      epochs.put(Math.max(0, before), segment.baseOffset());
    }
    return epochs;
  }

  private static LogSegmentData files(ClosedSegment segment) {
    return new LogSegmentData(
        segment.records(),
        segment.offsetIndex(),
        segment.timeIndex(),
        Optional.ofNullable(segment.transactionIndex()),
        segment.producerSnapshot(),
        checkpoint(segment));
  }

  /** The text of Kafka's leader-epoch-checkpoint. */
  private static ByteBuffer checkpoint(ClosedSegment segment) {
    StringBuilder text = new StringBuilder("0\n").append(segment.epochs().size()).append('\n');
    for (OffsetAndEpoch epoch : segment.epochs()) {
      text.append(epoch.leaderEpoch()).append(' ').append(epoch.offset()).append('\n');
    }
    return ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  private void check(TopicIdPartition partition, Optional<CustomMetadata> custom)
      throws CustomMetadataException {
    int bytes = custom.map(CustomMetadata::value).map(value -> value.length).orElse(0);
    if (bytes > customMetadataBytesMax) {
      throw new CustomMetadataException(
          "The storage backend added %s bytes of custom metadata to a segment of %s-%s, but %s allows %s"
              .formatted(
                  bytes,
                  partition.topic(),
                  partition.partition(),
                  TierSettings.CUSTOM_METADATA_MAX_BYTES.name(),
                  customMetadataBytesMax));
    }
  }

  /** What a copy has left. If that fails, too, the next expiration finds it. */
  private void deleteFailed(RemoteLogSegmentMetadata started) throws InterruptedException {
    try {
      delete(started);
    } catch (RemoteStorageException | IOException e) {
      // The failure of the copy is logged.
      logger.debug(
          "Cannot yet delete the remains of a failed upload from remote storage: {}",
          started.remoteLogSegmentId(),
          e);
    }
  }

  /** Deletes a segment; can be repeated after a failure. */
  void delete(RemoteLogSegmentMetadata segment)
      throws RemoteStorageException, IOException, InterruptedException {
    String topic = segment.topicIdPartition().topic();
    metrics.count(topic, Event.DELETE_REQUESTS, 1);
    scans.expectMissing(segment);
    try {
      if (segment.state() != RemoteLogSegmentState.DELETE_SEGMENT_STARTED) {
        await(
            metadata.updateRemoteLogSegmentMetadata(
                update(
                    segment,
                    segment.customMetadata(),
                    RemoteLogSegmentState.DELETE_SEGMENT_STARTED)));
      }
      boolean _ =
          calls.run(
              0,
              () -> {
                storage.deleteLogSegmentData(segment);
                return true;
              });
      await(
          metadata.updateRemoteLogSegmentMetadata(
              update(
                  segment,
                  segment.customMetadata(),
                  RemoteLogSegmentState.DELETE_SEGMENT_FINISHED)));
    } catch (RemoteStorageException | IOException | RuntimeException e) {
      metrics.count(topic, Event.DELETE_ERRORS, 1);
      throw e;
    }
  }

  /**
   * Deletes segments of a topic that is deleted, or not tiered any more. All are marked first, so
   * that nobody looks for a deleted one.
   *
   * @return whether all are deleted, and none is left because its copy may still run
   */
  boolean deleteAll(List<RemoteLogSegmentMetadata> segments)
      throws RemoteStorageException, IOException, InterruptedException {
    List<RemoteLogSegmentMetadata> marked = mark(segments);
    for (RemoteLogSegmentMetadata segment : marked) {
      delete(segment);
    }
    return marked.size() == segments.size();
  }

  /**
   * Deletes the first segments, at least one, until it is time to leave the thread to others.
   *
   * @return whether some are left
   */
  boolean deleteSlice(List<RemoteLogSegmentMetadata> segments)
      throws RemoteStorageException, IOException, InterruptedException {
    long begun = sources.clock().nanoTime();
    Iterator<RemoteLogSegmentMetadata> left = segments.iterator();
    while (left.hasNext()) {
      delete(left.next());
      if (sources.clock().nanoTime() - begun > SLICE_NANOS) {
        break;
      }
    }
    return left.hasNext();
  }

  /** The first step of {@link #deleteAll}; returns the segments that may be deleted now. */
  List<RemoteLogSegmentMetadata> mark(List<RemoteLogSegmentMetadata> segments)
      throws RemoteStorageException, IOException, InterruptedException {
    List<RemoteLogSegmentMetadata> marked = new ArrayList<>();
    List<CompletableFuture<Void>> written = new ArrayList<>();
    for (RemoteLogSegmentMetadata segment : segments) {
      if (segment.state() == RemoteLogSegmentState.DELETE_SEGMENT_STARTED) {
        marked.add(segment);
      } else if (!mayBeCopied(segment)) {
        RemoteLogSegmentMetadataUpdate mark =
            update(segment, segment.customMetadata(), RemoteLogSegmentState.DELETE_SEGMENT_STARTED);
        written.add(metadata.updateRemoteLogSegmentMetadata(mark));
        marked.add(segment.createWithUpdates(mark));
      }
    }
    await(CompletableFuture.allOf(written.toArray(new CompletableFuture<?>[0])));
    return marked;
  }

  /**
   * Whether a copy has not ended, and its leader may still be at it, although it is deposed. What
   * it stores after the deletion would stay forever.
   */
  boolean mayBeCopied(RemoteLogSegmentMetadata segment) {
    // The upload and its verification each have a time limit.
    long limitMs = ABANDONED_MS + 2 * StorageCalls.limit(segment.segmentSizeInBytes()).toMillis();
    return segment.state() == RemoteLogSegmentState.COPY_SEGMENT_STARTED
        && sources.clock().nowMs() - segment.eventTimestampMs() <= limitMs;
  }

  private RemoteLogSegmentMetadataUpdate update(
      RemoteLogSegmentMetadata segment,
      Optional<CustomMetadata> custom,
      RemoteLogSegmentState state) {
    Clock clock = sources.clock();
    return new RemoteLogSegmentMetadataUpdate(
        segment.remoteLogSegmentId(), clock.nowMs(), custom, state, self.value());
  }

  private void await(CompletableFuture<Void> written) throws IOException, InterruptedException {
    waits.await(written, METADATA_LIMIT, "Cannot write remote segment metadata");
  }
}
