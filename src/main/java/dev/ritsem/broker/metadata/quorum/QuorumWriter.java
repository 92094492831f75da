package dev.ritsem.broker.metadata.quorum;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.quorum.QuorumStatus.VoterStatus;
import dev.ritsem.broker.metadata.quorum.WriterEpoch.Confirmed;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The actor of {@link WriterCore}, with its timer. It never blocks. */
final class QuorumWriter extends AbstractBehavior<WriterCommand> {
  private static final Duration TICK = Duration.ofMillis(100);

  /** The interval when there is only one voter or nothing is pending. */
  private static final Duration TICK_WHEN_QUIET = Duration.ofMillis(500);

  /** Requests a confirmation that this node is the newest writer, before a read. */
  record Confirm(CompletableFuture<Confirmed> done) implements WriterCommand {}

  /** Appends a command of a sender that has recovered in this epoch. */
  record AppendCommand(int epoch, ByteBuffer command, CompletableFuture<Long> done)
      implements WriterCommand {}

  /** Changes the voter set. */
  record ChangeVoters(VoterChange change, CompletableFuture<Long> done) implements WriterCommand {}

  /** Names other voters. */
  record NameVoters(List<BrokerId> voters) implements WriterCommand {}

  /** Resigns as writer. */
  record Resign() implements WriterCommand {}

  /** Requests the status of the quorum. */
  record GetStatus(CompletableFuture<QuorumStatus> done) implements WriterCommand {}

  private enum Tick implements WriterCommand {
    INSTANCE
  }

  private final WriterCore core;
  private final Clock clock;
  private final TimerScheduler<WriterCommand> timers;
  private @Nullable Duration interval;
  private int reportedEpoch;

  static Behavior<WriterCommand> create(WriterCore core, Clock clock) {
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new QuorumWriter(context, timers, core, clock)));
  }

  private QuorumWriter(
      ActorContext<WriterCommand> context,
      TimerScheduler<WriterCommand> timers,
      WriterCore core,
      Clock clock) {
    super(context);
    this.timers = timers;
    this.core = core;
    this.clock = clock;
  }

  @Override
  public Receive<WriterCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(QuorumMessage.ToWriter.class, this::onMessage)
        .onMessage(Confirm.class, this::onConfirm)
        .onMessage(AppendCommand.class, this::onAppend)
        .onMessage(ChangeVoters.class, this::onChangeVoters)
        .onMessage(NameVoters.class, this::onNameVoters)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Resign.class, resign -> onResign())
        .onMessage(GetStatus.class, this::onGetStatus)
        .onSignal(PostStop.class, stop -> onResign())
        .build();
  }

  private Behavior<WriterCommand> onMessage(QuorumMessage.ToWriter message) {
    core.receive(message, nowMs());
    return afterMessage();
  }

  private Behavior<WriterCommand> onConfirm(Confirm confirm) {
    forward(core.confirm(nowMs()), confirm.done());
    return afterMessage();
  }

  private Behavior<WriterCommand> onAppend(AppendCommand append) {
    forward(core.append(append.epoch(), append.command(), nowMs()), append.done());
    return afterMessage();
  }

  private Behavior<WriterCommand> onChangeVoters(ChangeVoters request) {
    forward(core.change(request.change(), nowMs()), request.done());
    return afterMessage();
  }

  private Behavior<WriterCommand> onNameVoters(NameVoters command) {
    core.votersAre(command.voters());
    return afterMessage();
  }

  private Behavior<WriterCommand> onTick() {
    core.tick(nowMs());
    return afterMessage();
  }

  private Behavior<WriterCommand> onResign() {
    core.resign();
    return afterMessage();
  }

  private Behavior<WriterCommand> afterMessage() {
    adjustTimer();
    WriterEpoch writerEpoch = core.writerEpoch();
    int epoch = writerEpoch == null ? 0 : writerEpoch.epoch();
    if (epoch != reportedEpoch) {
      if (epoch == 0) {
        getContext().getLog().info("Metadata journal: stopped writing in epoch {}", reportedEpoch);
      } else {
        getContext().getLog().info("Metadata journal: started writing in epoch {}", epoch);
      }
      if (reportedEpoch != 0) {
        getContext()
            .getSystem()
            .eventStream()
            .tell(new EventStream.Publish<>(new QuorumNode.WriterStopped()));
      }
      reportedEpoch = epoch;
    }
    return this;
  }

  private void adjustTimer() {
    boolean slow = core.voters().size() == 1 || core.isQuiet();
    Duration next = core.isIdle() ? null : slow ? TICK_WHEN_QUIET : TICK;
    if (next == null) {
      timers.cancel(Tick.INSTANCE);
    } else if (!next.equals(interval)) {
      timers.startTimerWithFixedDelay(Tick.INSTANCE, next);
    }
    interval = next;
  }

  private Behavior<WriterCommand> onGetStatus(GetStatus request) {
    WriterEpoch writerEpoch = core.writerEpoch();
    request.done().complete(writerEpoch == null ? unknown() : status(writerEpoch));
    return this;
  }

  private QuorumStatus unknown() {
    return new QuorumStatus(
        null,
        core.highestEpoch(),
        0,
        List.of(),
        core.voters().stream().map(id -> new VoterStatus(id, null, false, -1, -1, -1)).toList());
  }

  private QuorumStatus status(WriterEpoch writerEpoch) {
    VoterSet voterSet = writerEpoch.voterSet();
    return new QuorumStatus(
        core.id().node(),
        writerEpoch.epoch(),
        writerEpoch.committed() + 1,
        voterSet.ids(),
        writerEpoch.voters().stream()
            .filter(voter -> voter.incarnation() != null || voterSet.has(voter.id()))
            .map(voter ->
                new VoterStatus(
                    voter.id(),
                    voter.incarnation() == null
                        ? voterSet.incarnationOf(voter.id())
                        : voter.incarnation(),
                    voter.incarnation() == null || writerEpoch.counts(voter),
                    voter.matched < 0 ? -1 : voter.matched + 1,
                    wallMs(voter.lastResponseMs),
                    voter.matched >= writerEpoch.lastIndex()
                        ? clock.nowMs()
                        : wallMs(voter.caughtUpMs)))
            .toList());
  }

  private long wallMs(long atMs) {
    return atMs < 0 ? -1 : clock.nowMs() - (nowMs() - atMs);
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
  }

  private static <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
    Callbacks.onComplete(
        from,
        (@Nullable T value, @Nullable Throwable failure) -> {
          if (failure == null) {
            to.complete(value);
          } else {
            to.completeExceptionally(failure);
          }
        });
  }
}
