package dev.ritsem.client.internal.persistence;

import akka.persistence.query.Offset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The position of a query by slices: for each slice, the next record of its partition. */
final class SliceOffset extends Offset {
  /** Tells a topic from an earlier one with the same name. */
  private final int topicHash;

  /** Adjacent and in order. */
  private final List<Span> spans;

  /** Slices of one partition that are at the same position. */
  record Span(int minSlice, int maxSlice, long nextOffset, LastRead last) {
    Span within(int min, int max) {
      return new Span(Math.max(min, minSlice), Math.min(max, maxSlice), nextOffset, last);
    }

    boolean contains(int slice) {
      return minSlice <= slice && slice <= maxSlice;
    }
  }

  /**
   * The record before a position. Its hash reveals a reused offset even after a restore from a
   * backup, which reuses epochs too. Its leader epoch does so even if the record is erased.
   */
  record LastRead(int epoch, short hash) {
    static final LastRead NONE = new LastRead(-1, (short) 0);

    static LastRead of(ConsumerRecord<String, ?> record) {
      int hash = 31 * record.key().hashCode() + Long.hashCode(record.timestamp());
      return new LastRead(record.leaderEpoch().orElse(-1), (short) (hash ^ (hash >>> Short.SIZE)));
    }
  }

  SliceOffset(int topicHash, List<Span> spans) {
    this.topicHash = topicHash;
    this.spans = List.copyOf(spans);
  }

  /** A position that no record has been read for. */
  static SliceOffset at(
      JournalLayout layout, int minSlice, int maxSlice, IntToLongFunction ofSlice) {
    List<Span> spans = new ArrayList<>();
    for (int slice = minSlice; slice <= maxSlice; slice++) {
      long next = ofSlice.applyAsLong(slice);
      add(spans, new Span(slice, slice, next, LastRead.NONE), layout);
    }
    return new SliceOffset(layout.topicHash(), spans);
  }

  private static void add(List<Span> spans, Span next, JournalLayout layout) {
    Span previous = spans.isEmpty() ? null : spans.getLast();
    if (previous != null
        && previous.nextOffset() == next.nextOffset()
        && previous.last().equals(next.last())
        && layout.partitionOf(previous.maxSlice()) == layout.partitionOf(next.minSlice())) {
      spans.set(
          spans.size() - 1,
          new Span(previous.minSlice(), next.maxSlice(), next.nextOffset(), next.last()));
    } else {
      spans.add(next);
    }
  }

  /** For each slice, the furthest position of this offset and another one, which may lack it. */
  SliceOffset atLeast(SliceOffset other, JournalLayout layout) {
    if (other.topicHash != topicHash) {
      throw new IllegalStateException(
          "%s belongs to an earlier topic %s, which was deleted. Rebuild the projection, with a new ID or a cleared offset"
              .formatted(other, layout.topic()));
    }
    List<Span> merged = new ArrayList<>();
    for (Span own : spans) {
      for (int slice = own.minSlice(); slice <= own.maxSlice(); slice++) {
        Span furthest =
            other.spanOf(slice).filter(span -> span.nextOffset() >= own.nextOffset()).orElse(own);
        add(merged, furthest.within(slice, slice), layout);
      }
    }
    return new SliceOffset(topicHash, merged);
  }

  boolean covers(int minSlice, int maxSlice) {
    return spanOf(minSlice).isPresent() && spanOf(maxSlice).isPresent();
  }

  private Optional<Span> spanOf(int slice) {
    for (Span span : spans) {
      if (span.contains(slice)) {
        return Optional.of(span);
      }
    }
    return Optional.empty();
  }

  /** Whether a record of an entity in this slice is still to be read. */
  boolean precedes(int slice, long offset) {
    return spanOf(slice).filter(span -> span.nextOffset() <= offset).isPresent();
  }

  SliceOffset after(JournalLayout layout, ConsumerRecord<String, ?> record) {
    List<Span> moved = new ArrayList<>(spans.size());
    for (Span span : spans) {
      boolean moves =
          layout.partitionOf(span.minSlice()) == record.partition()
              && span.nextOffset() <= record.offset();
      add(
          moved,
          moves
              ? new Span(span.minSlice(), span.maxSlice(), record.offset() + 1, LastRead.of(record))
              : span,
          layout);
    }
    return new SliceOffset(topicHash, moved);
  }

  /** The next offset of each partition. */
  Map<TopicPartition, Long> in(JournalLayout layout) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (Span span : spans) {
      TopicPartition partition =
          new TopicPartition(layout.topic(), layout.partitionOf(span.minSlice()));
      offsets.merge(partition, span.nextOffset(), Math::min);
    }
    return offsets;
  }

  int topicHash() {
    return topicHash;
  }

  List<Span> spans() {
    return spans;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SliceOffset that
        && topicHash == that.topicHash
        && spans.equals(that.spans);
  }

  @Override
  public int hashCode() {
    return Objects.hash(topicHash, spans);
  }

  @Override
  public String toString() {
    return spans.stream()
        .map(span ->
            "slices %s-%s at %s".formatted(span.minSlice(), span.maxSlice(), span.nextOffset()))
        .collect(Collectors.joining(", ", "SliceOffset(", ")"));
  }
}
