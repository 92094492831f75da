package dev.ritsem.node.internal.akka;

import akka.actor.ActorSystem;
import akka.event.EventStream;
import akka.event.LogMarker;
import akka.event.slf4j.Slf4jLoggingFilter;
import akka.serialization.Serialization;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Leaves out Akka's warning about each message type that has a {@link GuardedSerializer}, and most
 * reports of invalid frames, before Akka formats them. Thread-safe.
 */
public final class NodeLoggingFilter extends Slf4jLoggingFilter {
  /** These report each frame that they cannot read. */
  private static final Set<String> FRAME_READERS =
      Set.of("akka.remote.artery.Decoder", "akka.remote.artery.Deserializer");

  static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  private final Clock clock;
  private final AtomicLong nextReportNanos;

  /** Called by Akka. */
  public NodeLoggingFilter(ActorSystem.Settings settings, EventStream events) {
    this(settings, events, SystemClock.INSTANCE);
  }

  NodeLoggingFilter(ActorSystem.Settings settings, EventStream events, Clock clock) {
    super(settings, events);
    this.clock = clock;
    this.nextReportNanos = new AtomicLong(clock.nanoTime());
  }

  @Override
  public boolean isErrorEnabled(Class<?> logClass, String logSource) {
    return super.isErrorEnabled(logClass, logSource) && admits(logClass);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource) {
    return !isSerialization(logSource)
        && super.isWarningEnabled(logClass, logSource)
        && admits(logClass);
  }

  @Override
  public boolean isWarningEnabled(Class<?> logClass, String logSource, LogMarker marker) {
    return !isSerialization(logSource) && super.isWarningEnabled(logClass, logSource, marker);
  }

  private boolean admits(Class<?> logClass) {
    return !FRAME_READERS.contains(logClass.getName()) || takeReport();
  }

  private boolean takeReport() {
    long now = clock.nanoTime();
    long next = nextReportNanos.get();
    return now - next >= 0 && nextReportNanos.compareAndSet(next, now + REPORT_INTERVAL.toNanos());
  }

  private static boolean isSerialization(String logSource) {
    return logSource.startsWith(Serialization.class.getName() + "(");
  }
}
