package dev.ritsem.replication.hosting;

import dev.ritsem.log.Log;
import dev.ritsem.log.RemoteLog;
import dev.ritsem.log.SegmentPatch;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicIdPartition;
import dev.ritsem.record.RecordsSlice;
import dev.ritsem.replication.peer.FollowerFetchRequest;
import dev.ritsem.replication.peer.FollowerFetchResponse;
import dev.ritsem.replication.peer.PeerLinks;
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
          .fetch(offset, READ_BYTES)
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
