package dev.ritsem.broker.replication.healing;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.RemoteLog;
import dev.ritsem.broker.log.repair.SegmentPatch;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A place that may have an intact copy of damaged records. */
sealed interface RepairSource {
  int READ_BYTES = 1 << 20;

  /**
   * Reads the batches from an offset on. The result has no bytes if the source does not have them.
   * A caller that stops waiting completes it.
   */
  CompletableFuture<ByteBuffer> read(long offset);

  static ByteBuffer nothing() {
    return ByteBuffer.allocate(0);
  }

  /** Copies batches to the heap, so that their memory can be released. */
  private static ByteBuffer copyOf(RecordsSlice records) {
    try {
      return ByteBuffer.allocate(records.sizeInBytes())
          .put(records.toByteBuffer().duplicate())
          .flip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The replica on another broker. */
  record Replica(BrokerId broker, PeerLinks links, TopicIdPartition id) implements RepairSource {
    @Override
    public CompletableFuture<ByteBuffer> read(long offset) {
      return PeerRequest.send(
          links.link(broker),
          FollowerFetchRequest.forRepair(id, offset, READ_BYTES),
          response ->
              response instanceof FollowerFetchResponse.Records found
                  ? copyOf(found.records())
                  : nothing(),
          nothing());
    }

    @Override
    public String toString() {
      return "broker " + broker;
    }
  }

  /** What a recovery has cut from the damaged log itself. */
  record SetAside(Log log, Executor blockingIo) implements RepairSource {
    @Override
    public CompletableFuture<ByteBuffer> read(long offset) {
      return CompletableFuture.supplyAsync(
          () -> log.integrity().readSetAside(offset, READ_BYTES), blockingIo);
    }

    @Override
    public String toString() {
      return "the records that were set aside";
    }
  }

  /** The intact batches inside the damaged ranges themselves. */
  record Enclosed(List<SegmentPatch> patches, Executor blockingIo) implements RepairSource {
    @Override
    public CompletableFuture<ByteBuffer> read(long offset) {
      return CompletableFuture.supplyAsync(
          () ->
              patches.stream()
                  .filter(patch -> !patch.isComplete() && patch.nextOffset() == offset)
                  .findFirst()
                  .map(SegmentPatch::readEnclosed)
                  .orElseGet(RepairSource::nothing),
          blockingIo);
    }

    @Override
    public String toString() {
      return "the damaged segment";
    }
  }

  /** The copy in tiered storage. */
  record Tier(RemoteLog remote) implements RepairSource {
    @Override
    public CompletableFuture<ByteBuffer> read(long offset) {
      // The tier reports its own failures.
      return remote
          .fetch(offset, READ_BYTES, /* readCommitted= */ false)
          .thenApply(fetched -> downloaded(offset))
          .exceptionally(failure -> nothing())
          .toCompletableFuture();
    }

    private ByteBuffer downloaded(long offset) {
      RecordsSlice records = remote.read(offset, READ_BYTES, true, Long.MAX_VALUE).records();
      try {
        return copyOf(records);
      } finally {
        records.release();
      }
    }

    @Override
    public String toString() {
      return "tiered storage";
    }
  }
}
