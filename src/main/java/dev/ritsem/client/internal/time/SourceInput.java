package dev.ritsem.client.internal.time;

import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;

/** A partition of a source topic, and for how long it has been quiet. */
final class SourceInput implements TopicInput {
  /**
   * A timestamp further ahead of the clock is no progress, because it would make all other records
   * late.
   */
  private static final long CLOCK_DRIFT_MAX_MS = 60_000;

  private final GraphSegment.Input input;
  private final int segment;
  private final GraphClock clock;
  private final long idleTimeoutMs;
  private final Channel channel;
  private long quietMs;
  private boolean isAtEnd;

  /** The part of the quiet time beyond the timeout that the graph's clock has not used yet. */
  private long idleMs;

  private boolean awaitsFirstRecord = true;
  private boolean isReplaying;

  SourceInput(
      GraphSegment.Input input, int segment, int task, GraphClock clock, long idleTimeoutMs) {
    this.input = input;
    this.segment = segment;
    this.clock = clock;
    this.idleTimeoutMs = idleTimeoutMs;
    this.channel = new Channel(input.topic(), task);
  }

  @Override
  public List<Channel> channels() {
    return List.of(channel);
  }

  @Override
  public boolean add(LogRecord record, long nowMs) {
    long timeMs = input.eventTime().applyAsLong(record);
    boolean isPlausible = timeMs >= 0 && timeMs <= nowMs + CLOCK_DRIFT_MAX_MS;
    long progressMs = Math.max(channel.progressMs(), isPlausible ? timeMs : Watermark.START);
    channel.add(new InputRecord(input.topic(), segment, 0, record, progressMs));
    if (isPlausible) {
      isReplaying = awaitsFirstRecord ? timeMs < nowMs - idleTimeoutMs : isReplaying;
      awaitsFirstRecord = false;
      quietMs = 0;
    }
    isAtEnd = false;
    clock.onProgress(progressMs, /* isNews= */ isPlausible);
    return isPlausible;
  }

  /** The partition has been at its end for so much longer. */
  void onQuiet(long moreMs) {
    long beforeMs = quietMs;
    quietMs += moreMs;
    idleMs += Math.max(0, quietMs - Math.max(beforeMs, idleTimeoutMs));
    if (quietMs >= idleTimeoutMs) {
      awaitsFirstRecord = true;
      isReplaying = false;
    }
  }

  /** Whether the broker has just confirmed that there is nothing more to read. */
  void isAtEnd(boolean value) {
    isAtEnd = value;
  }

  /** Holds time back for another idle timeout. */
  void expectRecords() {
    quietMs = 0;
    channel.promise(channel.progressMs(), false);
  }

  Activity activity() {
    if (quietMs >= idleTimeoutMs) {
      return Activity.IDLE;
    }
    return isReplaying ? Activity.REPLAYING : Activity.ACTIVE;
  }

  /** Whether it can promise to have no records before the newest ones of other inputs. */
  boolean mayFollow() {
    return isAtEnd && activity() == Activity.IDLE;
  }

  void follow(long progressMs) {
    channel.promise(Math.max(progressMs, channel.progressMs()), true);
  }

  long progressMs() {
    return channel.progressMs();
  }

  long idleMs() {
    return idleMs;
  }

  void useIdleMs(long usedMs) {
    idleMs -= usedMs;
  }

  @Override
  public void restart() {
    channel.clear();
  }

  @Override
  public byte[] save() {
    return clock.save(ByteBuffer.allocate(3 * Long.BYTES).putLong(channel.nextMs())).array();
  }

  @Override
  public void restore(ByteBuffer saved) {
    channel.promise(saved.getLong(), false);
    clock.restore(saved);
  }
}
