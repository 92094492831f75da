package dev.ritsem.broker.replication.healing;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies all local segments in the background, one log at a time and within {@code
 * ritsem.scrub.bytes.per.second}, so that damage is repaired before a second copy fails. Idle
 * replicas are started for it. {@link BackgroundComparisons} then compares them.
 *
 * <p>Each replica has a fixed time in every {@code ritsem.scrub.interval.ms}, which follows from
 * its id and its broker. So the work is spread evenly, and a restart does not begin it again.
 */
final class LogScrubber extends AbstractBehavior<LogScrubber.Command> {
  private static final Logger logger = LoggerFactory.getLogger(LogScrubber.class);

  private static final long TICK_MS_MAX = Duration.ofMinutes(1).toMillis();

  sealed interface Command {}

  private record Tick() implements Command {}

  private record Scrubbed(TopicIdPartition id, @Nullable String failure) implements Command {}

  private final SelfHealing.Parts parts;
  private final BrokerComparer comparer;
  private final TimerScheduler<Command> timers;

  private final Set<TopicIdPartition> due = new LinkedHashSet<>();

  private long lastTickMs;
  private boolean scrubbing;

  private LogScrubber(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SelfHealing.Parts parts,
      BrokerComparer comparer) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.comparer = comparer;

    this.lastTickMs = parts.clock().nowMs();
    scheduleTick();
  }

  static Behavior<Command> create(SelfHealing.Parts parts, BrokerComparer comparer) {
    return Supervised.restarting(
        "scrubber",
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> new LogScrubber(context, timers, parts, comparer))));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, message -> onTick())
        .onMessage(Scrubbed.class, this::onScrubbed)
        .build();
  }

  private long intervalMs() {
    return parts.settings().get().get(LogSettings.SCRUB_INTERVAL_MS);
  }

  private void scheduleTick() {
    long intervalMs = intervalMs();
    timers.startSingleTimer(
        new Tick(),
        Duration.ofMillis(intervalMs > 0 ? Math.min(intervalMs, TICK_MS_MAX) : TICK_MS_MAX));
  }

  private Behavior<Command> onTick() {
    long nowMs = parts.clock().nowMs();
    long intervalMs = intervalMs();
    if (intervalMs <= 0) {
      due.clear();
    } else {
      parts.registry().all().stream()
          .map(ReplicaHandle::id)
          .filter(id -> Math.floorMod(nowMs - slotOf(id), intervalMs) < nowMs - lastTickMs)
          .sorted(Comparator.comparingLong(this::slotOf))
          .forEach(due::add);
    }
    lastTickMs = nowMs;
    scheduleTick();
    return scrubNext();
  }

  private long slotOf(TopicIdPartition id) {
    long mixed =
        (id.topicId().leastSignificantBits()
                + id.partition()
                + ((long) parts.self().value() << Integer.SIZE))
            * 0x9E3779B97F4A7C15L;
    return mixed >>> 2;
  }

  private Behavior<Command> scrubNext() {
    if (scrubbing || due.isEmpty()) {
      return this;
    }
    TopicIdPartition id = due.iterator().next();
    due.remove(id);
    scrubbing = true;
    CompletableFuture<ReplicaVerification.Result> result = new CompletableFuture<>();
    getContext()
        .spawnAnonymous(
            ReplicaVerification.create(
                new ReplicaVerification.Parts(
                    id,
                    parts.registry(),
                    parts.clock(),
                    parts.blockingIo(),
                    () -> parts.settings().get().get(LogSettings.SCRUB_BYTES_PER_SECOND),
                    parts.registry().repairMetrics()::verified,
                    result)));
    getContext().pipeToSelf(result, (found, fault) -> new Scrubbed(id, found.failure()));
    return this;
  }

  private Behavior<Command> onScrubbed(Scrubbed scrubbed) {
    scrubbing = false;
    if (scrubbed.failure() != null) {
      logger.warn(
          "{}: cannot be verified ({}); retrying in the next interval",
          scrubbed.id().topicPartition(),
          scrubbed.failure());
    }
    comparer.scrubbed(scrubbed.id());
    return scrubNext();
  }
}
