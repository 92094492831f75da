package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A partition of a repartition topic, with a channel for each task that writes it. Records that are
 * not yet due stay in the topic as well: the task commits the offset of the first of them, and a
 * successor skips those behind it that have been processed.
 */
final class RepartitionInput implements TopicInput {
  private static final int SAVED_BYTES = Long.BYTES + Watermark.BYTES;

  private final String topic;
  private final int segment;
  private final int self;
  private final GraphClock clock;
  private final List<Channel> channels;
  private final List<Writer> writers;

  private static final class Writer {
    /** Records before this offset are held or processed; 0 if the task was never heard of. */
    long nextOffset;

    Activity activity = Activity.ACTIVE;
    long nextTimerMs = Watermark.NEVER;
  }

  RepartitionInput(String topic, int segment, int self, int tasks, GraphClock clock) {
    this.topic = topic;
    this.segment = segment;
    this.self = self;
    this.clock = clock;
    this.channels = IntStream.range(0, tasks).mapToObj(task -> new Channel(topic, task)).toList();
    this.writers = Stream.generate(Writer::new).limit(tasks).toList();
  }

  @Override
  public List<Channel> channels() {
    return channels;
  }

  @Override
  public boolean add(LogRecord record, long nowMs) {
    List<RecordHeader> headers = record.headers();
    RecordHeader last = headers.isEmpty() ? null : headers.getLast();
    ByteBuffer fields = last == null ? null : last.value();
    boolean isRecord = last != null && last.key().equals(RepartitionHeaders.PROGRESS);
    if (last == null
        || fields == null
        || !(isRecord || last.key().equals(RepartitionHeaders.WATERMARK))) {
      throw new IllegalStateException(
          "The record at offset %s of %s-%s was not written by this application. Remove other producers, and reset the group's offset past it."
              .formatted(record.offset(), topic, self));
    }
    fields = fields.duplicate();
    int task = fields.getInt();
    Writer writer = writers.get(task);
    if (record.offset() >= writer.nextOffset) {
      writer.nextOffset = record.offset() + 1;
      if (isRecord) {
        onRecord(task, fields.getLong(), Activity.of(fields.get()), record);
      } else {
        onWatermark(task, Watermark.read(fields));
      }
    }
    return true;
  }

  private void onRecord(int task, long stampMs, Activity activity, LogRecord record) {
    Channel channel = channels.get(task);
    long progressMs = Math.max(stampMs, channel.progressMs());
    LogRecord plain =
        new LogRecord(
            record.offset(),
            record.timestamp(),
            record.key(),
            record.value(),
            record.headers().subList(0, record.headers().size() - 1));
    channel.add(new InputRecord(topic, segment, task, plain, progressMs));
    writers.get(task).activity = activity;
    clock.onProgress(progressMs, /* isNews= */ false);
  }

  private void onWatermark(int task, Watermark watermark) {
    channels.get(task).promise(watermark.progressMs(), watermark.yields());
    writers.get(task).activity = watermark.activity();
    writers.get(task).nextTimerMs = watermark.nextTimerMs();
    clock.onProgress(
        watermark.newestMs(),
        /* isNews= */ watermark.activity() != Activity.IDLE
            && watermark.newestMs() > clock.newestMs());
  }

  private Stream<Writer> others() {
    return IntStream.range(0, writers.size()).filter(task -> task != self).mapToObj(writers::get);
  }

  /** That of the busiest other task. */
  Activity activityOfOthers() {
    return others().map(writer -> writer.activity).reduce(Activity.IDLE, Activity::orBusier);
  }

  LongStream timersOfOthers() {
    return others().mapToLong(writer -> writer.nextTimerMs);
  }

  boolean hasHeardOfAll() {
    return others().allMatch(writer -> writer.nextOffset > 0);
  }

  /** Whether no other task can still write a record that precedes one of this task. */
  boolean haveOthersPassed(long progressMs) {
    for (Channel other : channels) {
      boolean precedes =
          other.progressMs() < progressMs
              || (other.progressMs() == progressMs && !other.yields() && other.origin < self);
      if (other.origin != self && precedes) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void restart() {
    channels.forEach(Channel::clear);
    writers.forEach(writer -> writer.nextOffset = 0);
  }

  @Override
  public byte[] save() {
    ByteBuffer saved = ByteBuffer.allocate(SAVED_BYTES * channels.size());
    for (Channel channel : channels) {
      Writer writer = writers.get(channel.origin);
      InputRecord first = channel.held().peek();
      saved.putLong(first == null ? writer.nextOffset : first.record().offset());
      new Watermark(
              channel.nextMs(),
              first == null && channel.yields(),
              writer.activity,
              Watermark.START,
              writer.nextTimerMs)
          .write(saved);
    }
    return saved.array();
  }

  @Override
  public void restore(ByteBuffer saved) {
    for (int task = 0; saved.hasRemaining(); task++) {
      writers.get(task).nextOffset = saved.getLong();
      onWatermark(task, Watermark.read(saved));
    }
  }
}
