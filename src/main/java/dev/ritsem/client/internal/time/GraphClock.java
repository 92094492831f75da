package dev.ritsem.client.internal.time;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * What moves the idle sources of one graph in one task. Other tasks never skip an idle one: it
 * stands still if it is down, and may have a backlog by now. Instead, an idle source that is
 * confirmed to be at its end promises the newest progress of any other input. If all inputs of all
 * tasks are idle, time runs on at the speed of the clock, as far as a timer is waiting for that.
 */
final class GraphClock {
  final List<SourceInput> sources = new ArrayList<>();
  final List<RepartitionInput> repartitions = new ArrayList<>();
  final List<SegmentMerge> segments = new ArrayList<>();
  private long newestMs = Watermark.START;

  /** The newest progress, plus the time for which all inputs have been idle since. */
  private long idleClockMs = Watermark.START;

  private Activity overall = Activity.ACTIVE;

  /**
   * @param isNews whether it comes from a new record of a source, and not from a timer
   */
  void onProgress(long progressMs, boolean isNews) {
    newestMs = Math.max(newestMs, progressMs);
    idleClockMs = isNews ? newestMs : Math.max(idleClockMs, newestMs);
  }

  long newestMs() {
    return newestMs;
  }

  long idleClockMs() {
    return idleClockMs;
  }

  /** Moves the idle sources. */
  void tick(long nowMs) {
    Activity before = overall;
    overall =
        repartitions.stream()
            .map(RepartitionInput::activityOfOthers)
            .reduce(activity(), Activity::orBusier);
    if (overall == Activity.REPLAYING && before != Activity.REPLAYING) {
      sources.stream()
          .filter(source -> source.activity() == Activity.IDLE)
          .forEach(SourceInput::expectRecords);
    }
    if (overall == Activity.IDLE) {
      runOn(nowMs);
    } else {
      sources.forEach(source -> source.useIdleMs(source.idleMs()));
    }
    for (SourceInput source : sources) {
      if (source.mayFollow()) {
        source.follow(isAwaited(source.progressMs()) ? idleClockMs : newestMs);
      }
    }
  }

  private void runOn(long nowMs) {
    long stepMs = sources.stream().mapToLong(SourceInput::idleMs).min().orElse(0);
    sources.forEach(source -> source.useIdleMs(stepMs));
    if (idleClockMs != Watermark.START) {
      idleClockMs += stepMs;
    } else if (hasTimers()) {
      // All timestamps so far were in the future, so the clock is the only starting point.
      idleClockMs = nowMs;
    }
  }

  private boolean isAwaited(long fromMs) {
    return overall == Activity.IDLE
        && timers().anyMatch(atMs -> fromMs < atMs && atMs <= idleClockMs);
  }

  boolean hasTimers() {
    return timers().anyMatch(atMs -> atMs != Watermark.NEVER);
  }

  private LongStream timers() {
    return LongStream.concat(
        segments.stream().mapToLong(SegmentMerge::nextTimerMs),
        repartitions.stream().flatMapToLong(RepartitionInput::timersOfOthers));
  }

  private Activity activity() {
    return sources.stream().map(SourceInput::activity).reduce(Activity.IDLE, Activity::orBusier);
  }

  Watermark watermark(long progressMs, boolean yields) {
    Activity activity = activity();
    long nextTimerMs =
        activity == Activity.IDLE
            ? segments.stream().mapToLong(SegmentMerge::nextTimerMs).min().orElseThrow()
            : Watermark.NEVER;
    return new Watermark(progressMs, yields, activity, newestMs, nextTimerMs);
  }

  ByteBuffer save(ByteBuffer bytes) {
    return bytes.putLong(newestMs).putLong(idleClockMs);
  }

  void restore(ByteBuffer saved) {
    newestMs = Math.max(newestMs, saved.getLong());
    idleClockMs = Math.max(idleClockMs, saved.getLong());
  }
}
