package dev.ritsem.broker.metadata.quorum;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The actor of {@link VoterCore}, on a dispatcher for blocking disk I/O. The journal plugins of its
 * node read committed entries through it.
 *
 * <p>A message whose write fails is treated as lost; its sender retries. After a failure that
 * leaves the log in an unknown state, the voter logs an error and does not vote until its node
 * restarts.
 *
 * <p>It rereads its files in the background, and repairs damage if there are other voters.
 */
final class QuorumVoter extends AbstractBehavior<VoterCommand> {
  /** The maximum number of reads that wait for entries. */
  private static final int WAITING_READS_MAX = 1_000;

  private static final Duration EXPIRY_CHECK = Duration.ofSeconds(1);

  /** The interval between the checks of two segments. */
  private static final Duration VERIFY_INTERVAL = Duration.ofMinutes(1);

  /** Opens and closes the voter's log on the actor's thread. */
  interface Opening {
    VoterCore open() throws IOException;

    void close() throws IOException;

    /** Whether other voters can supply what this one loses. */
    boolean hasOtherVoters();
  }

  /** A read of committed entries. */
  interface Reading<T> {
    T read(VoterCore core) throws IOException;
  }

  /**
   * Reads after all entries up to an index are applied.
   *
   * @param untilMs the deadline
   */
  record Read<T>(long index, long untilMs, Reading<T> reading, CompletableFuture<T> done)
      implements VoterCommand {
    /** Damage leaves the read pending if it can be repaired. */
    private void complete(VoterCore core, boolean repairable) {
      try {
        done.complete(reading.read(core));
      } catch (DamagedJournalException e) {
        if (repairable) {
          throw e;
        }
        done.completeExceptionally(e);
      } catch (IOException | RuntimeException e) {
        done.completeExceptionally(e);
      }
    }
  }

  /** Work on the voter's files. */
  private interface Work {
    void run(VoterCore core) throws IOException;
  }

  private enum Verify implements VoterCommand {
    INSTANCE
  }

  private enum CheckExpiry implements VoterCommand {
    INSTANCE
  }

  private final Opening opening;
  private final LongSupplier nowMs;
  private final TimerScheduler<VoterCommand> timers;
  private final List<Read<?>> waiting = new ArrayList<>();
  private @Nullable VoterCore core;
  private @Nullable Exception failure;
  private boolean diskFailing;

  static Behavior<VoterCommand> create(Opening opening, LongSupplier nowMs) {
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new QuorumVoter(context, timers, opening, nowMs)));
  }

  private QuorumVoter(
      ActorContext<VoterCommand> context,
      TimerScheduler<VoterCommand> timers,
      Opening opening,
      LongSupplier nowMs) {
    super(context);
    this.timers = timers;
    this.opening = opening;
    this.nowMs = nowMs;
    try {
      core = opening.open();
      timers.startTimerWithFixedDelay(Verify.INSTANCE, VERIFY_INTERVAL);
    } catch (IOException | RuntimeException e) {
      stopVoting(
          "Metadata journal cannot be opened; this node will not vote until it is" + " restarted",
          e);
    }
  }

  @Override
  public Receive<VoterCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(
            QuorumMessage.ToVoter.class,
            message -> run(voter -> voter.receive(message, nowMs.getAsLong())))
        .onMessage(Verify.class, verify -> run(this::verify))
        .onMessage(Read.class, this::onRead)
        .onMessage(CheckExpiry.class, check -> onCheckExpiry())
        .onSignal(PostStop.class, stop -> onPostStop())
        .build();
  }

  private Behavior<VoterCommand> run(Work work) {
    if (core == null) {
      return this;
    }
    try {
      runAndRepair(core, work);
      if (diskFailing) {
        diskFailing = false;
        getContext().getLog().info("Metadata journal: writes succeed again");
      }
    } catch (IOException e) {
      if (!diskFailing) {
        diskFailing = true;
        getContext()
            .getLog()
            .error("Metadata journal: a disk operation failed; retrying with the next request", e);
      }
    } catch (RuntimeException e) {
      stopVoting("Metadata journal failed; this node will not vote until it is restarted", e);
    }
    return this;
  }

  private void runAndRepair(VoterCore voter, Work work) throws IOException {
    try {
      work.run(voter);
      completeWaiting(voter);
    } catch (DamagedJournalException e) {
      if (!opening.hasOtherVoters()) {
        throw e;
      }
      voter.repair();
    }
  }

  /**
   * The only voter keeps running: a controller has the metadata in memory and may save a snapshot.
   */
  private void verify(VoterCore voter) throws IOException {
    try {
      voter.verify();
    } catch (DamagedJournalException e) {
      if (opening.hasOtherVoters()) {
        throw e;
      }
      getContext()
          .getLog()
          .error(
              "Metadata journal: {}. No other voter has a copy, and this node may fail to"
                  + " restart; have a backup ready",
              e.getMessage());
    }
  }

  private Behavior<VoterCommand> onRead(Read<?> read) {
    if (core == null) {
      read.done()
          .completeExceptionally(new IOException("the voter has stopped, see the log", failure));
    } else if (waiting.size() >= WAITING_READS_MAX) {
      read.done()
          .completeExceptionally(new IOException("too many pending reads of the metadata journal"));
    } else {
      waiting.add(read);
      run(this::completeWaiting);
      if (!waiting.isEmpty()) {
        timers.startTimerWithFixedDelay(CheckExpiry.INSTANCE, EXPIRY_CHECK);
      }
    }
    return this;
  }

  private Behavior<VoterCommand> onCheckExpiry() {
    long now = nowMs.getAsLong();
    waiting.removeIf(read ->
        now >= read.untilMs()
            && read.done()
                .completeExceptionally(
                    new IOException("committed entries did not arrive in time")));
    if (waiting.isEmpty()) {
      timers.cancel(CheckExpiry.INSTANCE);
    }
    return this;
  }

  private void completeWaiting(VoterCore voter) {
    for (Read<?> read : List.copyOf(waiting)) {
      if (voter.isReadableAt(read.index())) {
        read.complete(voter, opening.hasOtherVoters());
        waiting.remove(read);
      }
    }
  }

  private void stopVoting(String what, Exception reason) {
    getContext().getLog().error(what, reason);
    core = null;
    failure = reason;
    List<Read<?>> failed = List.copyOf(waiting);
    waiting.clear();
    failed.forEach(read -> read.done().completeExceptionally(new IOException(what, reason)));
  }

  private Behavior<VoterCommand> onPostStop() {
    try {
      opening.close();
    } catch (IOException | RuntimeException e) {
      getContext().getLog().warn("Metadata journal was not closed cleanly", e);
    }
    return this;
  }
}
