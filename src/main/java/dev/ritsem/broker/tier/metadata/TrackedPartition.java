package dev.ritsem.broker.tier.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * A user partition whose segments this node has to know, and the writes that wait for being read.
 * Guarded by its {@link MetadataProgress}.
 */
final class TrackedPartition {
  private record Waiting(long offset, CompletableFuture<Void> read) {}

  private final TopicIdPartition id;
  private final Queue<Waiting> waiting =
      new PriorityQueue<>(Comparator.comparingLong(Waiting::offset));

  private PartitionSegments segments = new PartitionSegments();

  /**
   * Records of the metadata topic below this offset are in the segments. Its cursor may be further.
   */
  private long next;

  private boolean ready;

  TrackedPartition(TopicIdPartition id) {
    this.id = id;
  }

  TopicIdPartition id() {
    return id;
  }

  PartitionSegments segments() {
    return segments;
  }

  boolean isReady() {
    return ready;
  }

  void markReady() {
    ready = true;
  }

  /** Forgets the segments, because the metadata topic has to be read again. */
  void restart() {
    segments = new PartitionSegments();
    next = 0;
    ready = false;
  }

  /** Applies a record, unless it was applied when another position passed it. */
  void apply(OffsetMetadata read) {
    if (read.offset() >= next) {
      segments.apply(read.metadata());
    }
  }

  /** Notes that all records below an offset were applied. */
  void passed(long offset) {
    next = Math.max(next, offset);
  }

  boolean hasWrites() {
    return !waiting.isEmpty();
  }

  /**
   * Like {@link #passed}.
   *
   * @return the writes that are visible now
   */
  List<CompletableFuture<Void>> readTo(long offset) {
    passed(offset);
    List<CompletableFuture<Void>> visible = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.element().offset() < next) {
      visible.add(waiting.remove().read());
    }
    return visible;
  }

  /** Completes when the record at an offset was applied. */
  CompletableFuture<Void> whenRead(long offset) {
    CompletableFuture<Void> read = new CompletableFuture<>();
    if (offset < next) {
      read.complete(null);
    } else {
      waiting.add(new Waiting(offset, read));
    }
    return read;
  }

  /** The writes that wait, when this node no longer needs the partition. */
  List<CompletableFuture<Void>> stop() {
    List<CompletableFuture<Void>> left = waiting.stream().map(Waiting::read).toList();
    waiting.clear();
    return left;
  }
}
