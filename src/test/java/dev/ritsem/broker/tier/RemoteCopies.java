package dev.ritsem.broker.tier;

import dev.ritsem.broker.tier.metadata.SegmentHistory;
import dev.ritsem.testing.ManualClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/** A remote storage and its metadata in memory. The process can be killed at any operation. */
final class RemoteCopies {
  /** The process has ended. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  private static final int SEVERAL = 3;
  private static final int ATTEMPTS_MAX = 5;

  private final Map<RemoteLogSegmentId, Map<String, byte[]>> objects = new HashMap<>();
  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> known = new HashMap<>();
  private final List<RemoteLogMetadata> records = new ArrayList<>();
  private final List<Runnable> lateCopies = new ArrayList<>();
  private long deletedUpTo;
  private final Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> outdated = new HashMap<>();
  private Predicate<RemoteLogSegmentMetadata> hidden = segment -> false;
  private int killAfter = Integer.MAX_VALUE;
  private boolean late;
  private boolean endless;
  private volatile Runnable delay = () -> {};
  private volatile Runnable indexDelay = () -> {};
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger openStreams = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger mostAtOnce = new AtomicInteger();
  private Damage damage = content -> content;
  private int failuresLeft;
  private boolean refusesDeletions;
  final Storage storage = new Storage();
  final Metadata metadata = new Metadata();

  /** The process ends at this operation: an even number before it, an odd one after it. */
  void killAfter(int halfOperations) {
    killAfter = halfOperations;
  }

  boolean isKilled() {
    return killAfter < 0;
  }

  void restart() {
    killAfter = Integer.MAX_VALUE;
  }

  /** The storage refuses the next operations. */
  void fail(int operations) {
    failuresLeft = operations;
  }

  /** The metadata does not list these segments. */
  void hide(Predicate<RemoteLogSegmentMetadata> segments) {
    hidden = segments;
  }

  /** The metadata lists a segment as unfinished until it is read again. */
  void missEndOfCopy(RemoteLogSegmentMetadata segment) {
    for (RemoteLogMetadata record : records) {
      if (record instanceof RemoteLogSegmentMetadata started
          && started.remoteLogSegmentId().equals(segment.remoteLogSegmentId())) {
        outdated.put(started.remoteLogSegmentId(), started);
      }
    }
  }

  /** The known segments in the order of their offsets. */
  List<RemoteLogSegmentMetadata> segments() {
    return known.values().stream()
        .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset))
        .toList();
  }

  void refuseDeletions() {
    refusesDeletions = true;
  }

  /** A leader is cut off during its next copy, which ends when {@link #endLateCopies} is called. */
  void copyLate() {
    late = true;
  }

  void endLateCopies() {
    late = false;
    lateCopies.forEach(Runnable::run);
    lateCopies.clear();
  }

  /** What the storage gives instead of each content; null for an object that is not there. */
  void damage(Damage change) {
    damage = change;
  }

  /** Changes the stored records of a segment. */
  void damageRecords(RemoteLogSegmentMetadata segment, UnaryOperator<byte[]> change) {
    damageFile(segment, "records", change);
  }

  void damageFile(RemoteLogSegmentMetadata segment, String name, UnaryOperator<byte[]> change) {
    Objects.requireNonNull(objects.get(segment.remoteLogSegmentId()))
        .computeIfPresent(name, (same, content) -> change.apply(content.clone()));
  }

  /** Stores an object whose files are all empty. */
  void storeEmpty(RemoteLogSegmentMetadata segment) {
    objects.put(segment.remoteLogSegmentId(), Map.of());
  }

  void lose(RemoteLogSegmentMetadata segment) {
    objects.remove(segment.remoteLogSegmentId());
  }

  /** See {@link #damage}. */
  interface Damage {
    byte @Nullable [] apply(byte[] content);
  }

  /**
   * Each read of records takes so long. Real time passes, too, so that other reads can begin: on a
   * busy machine they need more, so it is up to five times as much until several have met.
   */
  void delayReads(ManualClock clock, int ms) {
    mostAtOnce.set(0);
    requests.set(0);
    delay =
        () -> {
          mostAtOnce.accumulateAndGet(reads.incrementAndGet(), Math::max);
          int attempts = 0;
          do {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
          } while (mostAtOnce.get() < SEVERAL && ++attempts < ATTEMPTS_MAX);
          clock.advanceMs(ms);
          reads.decrementAndGet();
        };
  }

  /** Each read of an index takes so long. */
  void delayIndexes(ManualClock clock, int ms) {
    indexDelay = () -> clock.advanceMs(ms);
  }

  int mostReadsAtOnce() {
    return mostAtOnce.get();
  }

  /** How often records were requested; {@link #delayReads} resets it. */
  int requests() {
    return requests.get();
  }

  /** Streams of records that are not closed. */
  int openStreams() {
    return openStreams.get();
  }

  void neverEndIndexes() {
    endless = true;
  }

  byte[] anyObject(Random random) {
    List<Map<String, byte[]>> all = List.copyOf(objects.values());
    return all.get(random.nextInt(all.size())).getOrDefault("records", new byte[0]);
  }

  /** All records of the metadata, in order. */
  List<RemoteLogMetadata> records() {
    return List.copyOf(records);
  }

  Set<RemoteLogSegmentId> stored() {
    return Set.copyOf(objects.keySet());
  }

  /** The segments that the metadata knows, in any state. */
  Map<RemoteLogSegmentId, RemoteLogSegmentMetadata> known() {
    return Map.copyOf(known);
  }

  private void step(Runnable operation) {
    if (killAfter != Integer.MAX_VALUE && killAfter-- <= 0) {
      killAfter = -1;
      throw new Killed();
    }
    operation.run();
    if (killAfter != Integer.MAX_VALUE && killAfter-- <= 0) {
      killAfter = -1;
      throw new Killed();
    }
  }

  private void storageStep(Runnable operation) throws RemoteStorageException {
    if (failuresLeft > 0) {
      failuresLeft--;
      throw new RemoteStorageException("as tested");
    }
    step(operation);
  }

  /** See {@link RemoteCopies}. */
  final class Storage implements RemoteStorageManager {
    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public Optional<CustomMetadata> copyLogSegmentData(
        RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
      storageStep(() -> {
        try {
          Map<String, byte[]> files = new HashMap<>();
          files.put("records", Files.readAllBytes(data.logSegment()));
          files.put(IndexType.OFFSET.name(), Files.readAllBytes(data.offsetIndex()));
          files.put(IndexType.TIMESTAMP.name(), Files.readAllBytes(data.timeIndex()));
          if (data.transactionIndex().isPresent()) {
            files.put(
                IndexType.TRANSACTION.name(), Files.readAllBytes(data.transactionIndex().get()));
          }
          if (late) {
            late = false;
            lateCopies.add(() -> objects.put(segment.remoteLogSegmentId(), files));
            throw new Killed();
          }
          objects.put(segment.remoteLogSegmentId(), files);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
      return Optional.empty();
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start)
        throws RemoteStorageException {
      return fetchLogSegment(segment, start, Integer.MAX_VALUE - 1);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
        throws RemoteStorageException {
      delay.run();
      requests.incrementAndGet();
      byte[] records = file(segment, "records");
      openStreams.incrementAndGet();
      return new ByteArrayInputStream(records, start, Math.min(records.length, end + 1) - start) {
        @Override
        public void close() {
          openStreams.decrementAndGet();
        }
      };
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type)
        throws RemoteStorageException {
      indexDelay.run();
      if (endless) {
        return new SequenceInputStream(
            Collections.enumeration(
                Collections.nCopies(1_000, new byte[1 << 20]).stream()
                    .map(ByteArrayInputStream::new)
                    .toList()));
      }
      return new ByteArrayInputStream(file(segment, type.name()));
    }

    private byte[] file(RemoteLogSegmentMetadata segment, String name)
        throws RemoteResourceNotFoundException {
      Map<String, byte[]> files = objects.get(segment.remoteLogSegmentId());
      byte[] content = files == null ? null : damage.apply(files.getOrDefault(name, new byte[0]));
      if (content == null) {
        throw new RemoteResourceNotFoundException("as tested");
      }
      return content;
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment)
        throws RemoteStorageException {
      if (refusesDeletions) {
        throw new RemoteStorageException("as tested");
      }
      storageStep(() -> objects.remove(segment.remoteLogSegmentId()));
    }

    @Override
    public void close() {}
  }

  /** See {@link RemoteCopies}. */
  final class Metadata implements RemoteLogMetadataManager, SegmentHistory {
    @Override
    public void readAgain(TopicIdPartition partition) {
      outdated.clear();
    }

    @Override
    public long deletedUpTo(TopicIdPartition partition) {
      return deletedUpTo;
    }

    @Override
    public int segmentCount(TopicIdPartition partition) {
      return known.size();
    }

    @Override
    public Optional<String> waitsFor(TopicIdPartition partition) {
      return Optional.empty();
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public CompletableFuture<Void> addRemoteLogSegmentMetadata(RemoteLogSegmentMetadata segment) {
      step(() -> {
        records.add(segment);
        known.put(segment.remoteLogSegmentId(), segment);
      });
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> updateRemoteLogSegmentMetadata(
        RemoteLogSegmentMetadataUpdate update) {
      step(() -> {
        records.add(update);
        RemoteLogSegmentMetadata old = known.get(update.remoteLogSegmentId());
        if (old != null && old.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
          deletedUpTo = Math.max(deletedUpTo, old.endOffset() + 1);
        }
        if (update.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
          known.remove(update.remoteLogSegmentId());
        } else {
          known.computeIfPresent(
              update.remoteLogSegmentId(), (id, before) -> before.createWithUpdates(update));
        }
      });
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> putRemotePartitionDeleteMetadata(
        RemotePartitionDeleteMetadata deletion) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<RemoteLogSegmentMetadata> remoteLogSegmentMetadata(
        TopicIdPartition partition, int epoch, long offset) {
      return Optional.empty();
    }

    @Override
    public Optional<Long> highestOffsetForEpoch(TopicIdPartition partition, int epoch) {
      return Optional.empty();
    }

    @Override
    public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(TopicIdPartition partition) {
      return known.values().stream()
          .filter(one -> !hidden.test(one))
          .map(one -> outdated.getOrDefault(one.remoteLogSegmentId(), one))
          .toList()
          .iterator();
    }

    @Override
    public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(
        TopicIdPartition partition, int epoch) {
      return listRemoteLogSegments(partition);
    }

    @Override
    public long remoteLogSize(TopicIdPartition partition, int epoch) {
      return 0;
    }

    @Override
    public void onPartitionLeadershipChanges(
        Set<TopicIdPartition> leaders, Set<TopicIdPartition> followers) {}

    @Override
    public void onStopPartitions(Set<TopicIdPartition> stopped) {}

    @Override
    public boolean isReady(TopicIdPartition partition) {
      return true;
    }

    @Override
    public void close() {}
  }
}
