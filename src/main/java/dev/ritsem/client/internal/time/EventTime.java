package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event time of one task. It takes fetched records and watermarks, and cuts batches from the
 * records that are due.
 *
 * <p>Each record has a <em>progress</em>: the highest event time in its source partition so far. It
 * keeps that through repartition topics. Records are processed in the order of their progress, and
 * operators take their time from it. So a record is late only if it is out of order in its own
 * source partition, or if that partition was idle.
 */
public final class EventTime {
  private static final Logger LOG = LoggerFactory.getLogger(EventTime.class);

  /** How much idle time a restart may forget while timers are pending. */
  private static final long IDLE_CHECKPOINT_MS = 60_000;

  private final int task;
  private final BufferLimits limits;
  private final List<GraphSegment> plan;
  private final List<SegmentMerge> segments = new ArrayList<>();
  private final Map<Integer, GraphClock> clocks = new TreeMap<>();
  private final Map<String, TopicInput> inputs = new TreeMap<>();
  private final Map<String, SegmentMerge> readers = new HashMap<>();
  private final Map<String, Watermark> sent = new HashMap<>();
  private final Map<GraphClock, Long> savedIdleClocks = new HashMap<>();
  private boolean hasOverflowed;

  /**
   * The number of records that wait for a channel.
   *
   * @param origin the partition of a source, or the task that writes a repartition topic
   */
  public record Wait(String topic, int origin, int records) {}

  /**
   * @param batchBytes the heap size of one segment's records in a batch
   * @param saved from {@link #save}; empty for a new task
   */
  public EventTime(
      List<GraphSegment> plan,
      int task,
      int tasks,
      long idleTimeoutMs,
      long batchBytes,
      Map<String, ByteBuffer> saved) {
    this.plan = plan;
    this.task = task;
    this.limits = new BufferLimits(batchBytes);
    plan.forEach(segment -> addSegment(segment, tasks, idleTimeoutMs));
    saved.forEach((topic, bytes) -> {
      if (inputs.containsKey(topic)) {
        inputs.get(topic).restore(bytes.duplicate());
      }
    });
    for (int i = 0; i < plan.size(); i++) {
      align(plan.get(i), segments.get(i));
    }
  }

  private void addSegment(GraphSegment segment, int tasks, long idleTimeoutMs) {
    GraphClock clock = clocks.computeIfAbsent(segment.graph(), first -> new GraphClock());
    SegmentMerge merge = new SegmentMerge(clock);
    for (GraphSegment.Input declared : segment.inputs()) {
      TopicInput input;
      if (declared.isRepartition()) {
        var step = new RepartitionInput(declared.topic(), segments.size(), task, tasks, clock);
        clock.repartitions.add(step);
        input = step;
      } else {
        var source = new SourceInput(declared, segments.size(), task, clock, idleTimeoutMs);
        clock.sources.add(source);
        input = source;
      }
      merge.inputs.add(input);
      inputs.put(declared.topic(), input);
      readers.put(declared.topic(), merge);
    }
    clock.segments.add(merge);
    segments.add(merge);
  }

  /** A segment behind a repartition step already has the pace of the slowest task. */
  private void align(GraphSegment segment, SegmentMerge merge) {
    if (segment.inputs().stream().noneMatch(GraphSegment.Input::isRepartition)) {
      long startMs =
          merge.inputs.stream()
              .mapToLong(source -> source.channels().get(0).nextMs())
              .min()
              .orElseThrow();
      for (String topic : segment.outputs()) {
        Alignment alignment = new Alignment((RepartitionInput) input(topic), limits.batchBytes());
        if (startMs != Watermark.START) {
          alignment.onRestored(startMs);
        }
        merge.alignments.put(topic, alignment);
      }
    }
  }

  private TopicInput input(String topic) {
    return Objects.requireNonNull(inputs.get(topic), topic);
  }

  /** How many more bytes of records of a topic should be added now. */
  public long room(String topic) {
    TopicInput input = input(topic);
    boolean isAwaited = Objects.requireNonNull(readers.get(topic)).awaits(input);
    long limit =
        isAwaited && input instanceof RepartitionInput
            ? limits.heldBytes()
            : limits.readAheadBytes();
    return limit - input.bytes();
  }

  /**
   * Adds the next record of a topic. Nothing is changed if its event time throws.
   *
   * @return whether it ends a quiet time
   */
  public boolean add(String topic, LogRecord record, long nowMs) {
    return input(topic).add(record, nowMs);
  }

  /** Drops what is held of a topic, which is read anew. */
  public void restart(String topic) {
    input(topic).restart();
  }

  /**
   * Notes what is known about the end of a topic, all of whose records have been added.
   *
   * @param quietMs for how much longer it has been seen without new records
   * @param isAtEnd whether that was confirmed a moment ago
   */
  public void onQuiet(String topic, long quietMs, boolean isAtEnd) {
    if (input(topic) instanceof SourceInput source) {
      source.onQuiet(quietMs);
      source.isAtEnd(isAtEnd);
    }
  }

  /** The topic could not be read for a while, during which its producers may have been held up. */
  public void onOutage(String topic) {
    if (input(topic) instanceof SourceInput source) {
      source.expectRecords();
    }
  }

  /** Makes all records due that have been added, as if no source had any earlier ones. */
  public void flush(long nowMs) {
    // First, because an old record makes the idle sources wait for their own backlog.
    clocks.values().forEach(clock -> clock.tick(nowMs));
    clocks.values().forEach(clock -> clock.sources.forEach(one -> one.follow(clock.newestMs())));
  }

  /** Whether a segment holds at least so many records, or as many bytes as a batch can have. */
  public boolean holds(int records) {
    return segments.stream().anyMatch(segment -> segment.size() >= records)
        || inputs.values().stream().anyMatch(input -> input.bytes() >= limits.batchBytes());
  }

  /** The next batch. Its records stay here until they are {@linkplain #onProcessed processed}. */
  public Cut cut(int recordsMax, long nowMs) {
    clocks.values().forEach(clock -> clock.tick(nowMs));
    List<InputRecord> records = new ArrayList<>();
    List<Watermark> ends = new ArrayList<>();
    for (SegmentMerge segment : segments) {
      ends.add(segment.cut(records, recordsMax, limits));
      if (!hasOverflowed && segment.isOverflowing(limits)) {
        hasOverflowed = true;
        LOG.warn(
            "Task {} holds {} bytes that wait for another task, and processes some of them before their turn. To keep their order, raise batch.max.bytes or spread the keys more evenly.",
            task,
            limits.heldBytes());
      }
    }
    return new Cut(records, ends);
  }

  /** Whether a batch has as much as it may have. */
  public boolean isFull(Cut cut, int recordsMax) {
    return cut.width() >= recordsMax
        || cut.records().stream().mapToLong(one -> one.record().bytesInMemory()).sum()
            >= limits.batchBytes();
  }

  /** Whether a batch would process a record, fire a timer, or have something to tell or to save. */
  public boolean hasEffect(Cut cut) {
    boolean hasEffect = !cut.records().isEmpty();
    for (int i = 0; i < segments.size(); i++) {
      Watermark end = cut.ends().get(i);
      GraphClock clock = segments.get(i).clock;
      hasEffect |=
          segments.get(i).nextTimerMs() <= end.progressMs()
              || plan.get(i).outputs().stream().anyMatch(topic -> !end.equals(sent.get(topic)))
              || (clock.hasTimers()
                  && clock.idleClockMs()
                      >= savedIdleClocks.getOrDefault(clock, Watermark.START) + IDLE_CHECKPOINT_MS);
    }
    return hasEffect;
  }

  /**
   * Removes the records of a batch.
   *
   * @param nextTimersMs by segment, the progress at which its next timer fires
   * @param bytesWritten by repartition topic, as the heap size of the records
   * @return by repartition topic, the watermark to write to all partitions behind the output
   */
  public Map<String, Watermark> onProcessed(
      Cut cut, Map<Integer, Long> nextTimersMs, Map<String, Long> bytesWritten) {
    for (InputRecord record : cut.records()) {
      input(record.topic()).channels().get(record.channel()).removeFirst();
    }
    for (int i = 0; i < segments.size(); i++) {
      long endMs = cut.ends().get(i).progressMs();
      segments.get(i).onProcessed(endMs, nextTimersMs.getOrDefault(i, Watermark.NEVER));
      segments
          .get(i)
          .alignments
          .forEach((topic, ahead) -> ahead.onWritten(endMs, bytesWritten.getOrDefault(topic, 0L)));
    }
    clocks.values().forEach(clock -> savedIdleClocks.put(clock, clock.idleClockMs()));
    return changedWatermarks(cut);
  }

  private Map<String, Watermark> changedWatermarks(Cut cut) {
    Map<String, Watermark> changed = new TreeMap<>();
    for (int i = 0; i < segments.size(); i++) {
      Watermark end = cut.ends().get(i);
      Watermark watermark = segments.get(i).clock.watermark(end.progressMs(), end.yields());
      for (String topic : plan.get(i).outputs()) {
        if (!watermark.equals(sent.put(topic, watermark))) {
          changed.put(topic, watermark);
        }
      }
    }
    return changed;
  }

  /** The offset at which a successor must begin to read, if any record is held. */
  public OptionalLong firstHeldOffset(String topic) {
    return input(topic).channels().stream()
        .filter(channel -> !channel.held().isEmpty())
        .mapToLong(channel -> channel.held().element().record().offset())
        .min();
  }

  /** The progress of an input: no record that is still to be processed has less. */
  public long progressMs(String topic) {
    return input(topic).channels().stream().mapToLong(Channel::nextMs).min().orElseThrow();
  }

  /** The channels that records are waiting for. */
  public List<Wait> waits() {
    List<Wait> waits = new ArrayList<>();
    for (SegmentMerge segment : segments) {
      Channel awaited = segment.awaited();
      if (awaited != null && segment.size() > 0) {
        waits.add(new Wait(awaited.topic, awaited.origin, segment.size()));
      }
    }
    return waits;
  }

  /** The state by topic, for the same transaction as the offsets. */
  public Map<String, ByteBuffer> save() {
    Map<String, ByteBuffer> saved = new TreeMap<>();
    inputs.forEach((topic, input) -> saved.put(topic, ByteBuffer.wrap(input.save())));
    return saved;
  }
}
