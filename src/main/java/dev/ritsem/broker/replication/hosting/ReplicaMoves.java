package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.directory.LogMove;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.replication.replica.LogWorkers;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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

  sealed interface Command {}

  /** Moves this replica to exactly this directory. */
  record Move(ReplicaHandle partition, ReplicaDirectory to) implements Command {}

  /** Do not move this replica any more. */
  record Cancel(TopicPartition partition) implements Command {}

  private record Copied(Move move, @Nullable LogMove files, @Nullable Throwable fault)
      implements Command {}

  /** The move whose records are being copied. */
  private record Running(Move move, LogWorkers.Started<LogMove> work) {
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
  private final LogWorkers workers;

  /** The newest request for each partition, in their order; without the running one. */
  private final Map<TopicPartition, Move> waiting = new LinkedHashMap<>();

  private @Nullable Running running;

  /** Whether the running move was cancelled or replaced by another one. */
  private boolean overtaken;

  private ReplicaMoves(ActorContext<Command> context, Parts parts) {
    super(context);
    this.parts = parts;
    this.workers =
        new LogWorkers(
            context,
            parts.blockingIo(),
            parts.clock(),
            () ->
                parts
                    .settings()
                    .get()
                    .get(DynamicBrokerSettings.LOG_DIR_THROTTLED_RATE)
                    .doubleValue());
  }

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(context -> new ReplicaMoves(context, parts));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Move.class, this::onMove)
        .onMessage(Cancel.class, this::onCancel)
        .onMessage(Copied.class, this::onCopied)
        .build();
  }

  private Behavior<Command> onMove(Move move) {
    TopicPartition partition = move.partition().id().topicPartition();
    if (running != null && !overtaken && running.move().equals(move)) {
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
    if (running != null && running.partition().equals(partition)) {
      overtaken = true;
      running.work().cancel();
    }
  }

  private Behavior<Command> next() {
    running = null;
    overtaken = false;
    Iterator<Move> moves = waiting.values().iterator();
    if (moves.hasNext()) {
      Move move = moves.next();
      moves.remove();
      running = start(move);
    }
    return this;
  }

  private Running start(Move move) {
    LogWorkers.Started<LogMove> work =
        workers.start(
            move.partition(),
            CompletableFuture.supplyAsync(() -> Optional.of(begin(move)), parts.blockingIo()));
    getContext()
        .pipeToSelf(
            work.end(),
            (files, fault) -> new Copied(move, files == null ? null : files.orElse(null), fault));
    return new Running(move, work);
  }

  /** On the blocking-I/O dispatcher. */
  private static LogMove begin(Move move) {
    Log log = move.partition().status().log();
    if (log == null || !(move.partition().home() instanceof ReplicaDirectory from)) {
      throw new IllegalStateException("the replica is offline");
    }
    return from.beginMove(log, move.to());
  }

  private Behavior<Command> onCopied(Copied copied) {
    Move move = copied.move();
    LogMove files = copied.files();
    if (copied.fault() != null) {
      Move later = waiting.get(move.partition().id().topicPartition());
      move.partition().movesTo(later == null ? null : later.to());
      logger.warn(
          "{}: cannot copy the replica to {}; it remains in its current directory",
          move.partition().id(),
          move.to().path(),
          copied.fault());
    } else if (files != null && overtaken) {
      files.abandon();
    } else if (files != null) {
      parts.supervisor().tell(new ReplicaSupervisor.CopyReady(move.partition(), files, move.to()));
    }
    return next();
  }
}
