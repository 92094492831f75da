package dev.ritsem.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.config.Settings;
import dev.ritsem.log.Log;
import dev.ritsem.log.LogMove;
import dev.ritsem.log.disk.IoThrottle;
import dev.ritsem.metadata.config.DynamicBrokerSettings;
import dev.ritsem.model.Clock;
import dev.ritsem.model.TopicPartition;
import dev.ritsem.replication.PartitionHandle;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies replicas to other log directories of this broker while they are in use (KIP-113), one
 * after the other. When a copy has almost everything, {@link ReplicaSupervisor} closes the replica
 * for a moment and opens the copy in its place.
 */
final class ReplicaMoves extends AbstractBehavior<ReplicaMoves.Command> {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaMoves.class);

  /** Small enough for a throttle to take effect soon. */
  private static final long STEP_BYTES = 8 << 20;

  /** What may be left when the replica is closed: it takes some milliseconds to copy. */
  private static final long REST_BYTES = 1 << 20;

  sealed interface Command {}

  /** Moves this replica to exactly this directory. */
  record Move(PartitionHandle partition, ReplicaDirectory to) implements Command {}

  /** Do not move this replica any more. */
  record Cancel(TopicPartition partition) implements Command {}

  private record Copied(Running move, long bytes, @Nullable Throwable fault) implements Command {}

  private record CopyDue(Running move) implements Command {}

  /** The move whose records are being copied. */
  private static final class Running {
    private final Move move;

    /** Set by the first step. */
    private volatile @Nullable LogMove files;

    Running(Move move) {
      this.move = move;
    }

    TopicPartition partition() {
      return move.partition().id().topicPartition();
    }
  }

  /**
   * @param settings the current ones, with the rate limit for moves
   */
  record Parts(
      Supplier<Settings> settings,
      Clock clock,
      Executor blockingIo,
      ActorRef<ReplicaSupervisor.Command> supervisor) {}

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final IoThrottle throttle;

  /** The newest request for each partition, in their order; without the running one. */
  private final Map<TopicPartition, Move> waiting = new LinkedHashMap<>();

  private @Nullable Running running;

  /** Whether the running move was cancelled or replaced by another one. */
  private boolean overtaken;

  private ReplicaMoves(ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.throttle = new IoThrottle(parts.clock());
  }

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new ReplicaMoves(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Move.class, this::onMove)
        .onMessage(Cancel.class, this::onCancel)
        .onMessage(CopyDue.class, this::onCopyDue)
        .onMessage(Copied.class, this::onCopied)
        .build();
  }

  private Behavior<Command> onMove(Move move) {
    TopicPartition partition = move.partition().id().topicPartition();
    if (running != null && !overtaken && running.move.equals(move)) {
      waiting.remove(partition);
      return this;
    }
    cancel(partition);
    waiting.put(partition, move);
    return running == null ? next() : this;
  }

  private Behavior<Command> onCancel(Cancel request) {
    cancel(request.partition());
    return this;
  }

  private void cancel(TopicPartition partition) {
    waiting.remove(partition);
    overtaken |= running != null && running.partition().equals(partition);
  }

  private Behavior<Command> onCopyDue(CopyDue due) {
    return copy(due.move());
  }

  private Behavior<Command> next() {
    running = null;
    overtaken = false;
    Iterator<Move> moves = waiting.values().iterator();
    if (moves.hasNext()) {
      Running begun = new Running(moves.next());
      moves.remove();
      running = begun;
      copy(begun);
    }
    return this;
  }

  private Behavior<Command> copy(Running move) {
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(() -> copyNow(move), parts.blockingIo()),
            (bytes, fault) -> new Copied(move, bytes == null ? 0 : bytes, fault));
    return this;
  }

  private static long copyNow(Running running) {
    LogMove files = running.files;
    if (files == null) {
      PartitionHandle partition = running.move.partition();
      Log log = partition.status().log();
      if (log == null || !(partition.home() instanceof ReplicaDirectory from)) {
        throw new IllegalStateException("the replica is offline");
      }
      files = from.beginMove(log, running.move.to());
      running.files = files;
    }
    return files.copy(STEP_BYTES);
  }

  private Behavior<Command> onCopied(Copied copied) {
    Running done = copied.move();
    LogMove files = done.files;
    if (overtaken || copied.fault() != null || files == null) {
      abandon(done, copied.fault());
      return next();
    }
    if (copied.bytes() > REST_BYTES) {
      double rate =
          parts.settings().get().get(DynamicBrokerSettings.LOG_DIR_THROTTLED_RATE).doubleValue();
      long restMs = throttle.restMs(copied.bytes(), rate);
      if (restMs <= 0) {
        return copy(done);
      }
      timers.startSingleTimer(new CopyDue(done), Duration.ofMillis(restMs));
      return this;
    }
    parts
        .supervisor()
        .tell(new ReplicaSupervisor.CopyReady(done.move.partition(), files, done.move.to()));
    return next();
  }

  private void abandon(Running done, @Nullable Throwable fault) {
    if (done.files != null) {
      done.files.abandon();
    }
    if (fault != null) {
      done.move.partition().moves(waiting.containsKey(done.partition()));
      logger.warn(
          "{}: cannot copy the replica to {}; it stays where it is",
          done.move.partition().id(),
          done.move.to().path(),
          fault);
    }
  }
}
