package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.LogOwnerCommand.TaskDone;
import dev.ritsem.broker.replication.replica.LogTasks.Task;
import org.jspecify.annotations.Nullable;

/**
 * The last state of a {@link LogOwner}: closes or deletes the log after the current task. Rejects
 * requests. The log stays charged until then.
 */
final class ClosingBehavior extends AbstractBehavior<LogOwnerCommand> {
  private final LogOwner.Parts parts;
  private final LogTasks tasks;
  private final ManifestReports manifests;

  /** Null if it has failed: then there is nothing left to do. */
  private final @Nullable Log log;

  /** Null if the log is deleted. */
  private final @Nullable ActorRef<LogOwner.Closed> replyTo;

  private boolean failed;
  private boolean released;

  ClosingBehavior(
      ActorContext<LogOwnerCommand> context,
      LogOwner.Parts parts,
      LogTasks tasks,
      ManifestReports manifests,
      @Nullable Log log,
      @Nullable ActorRef<LogOwner.Closed> replyTo) {
    super(context);
    this.parts = parts;
    this.tasks = tasks;
    this.manifests = manifests;
    this.log = log;
    this.replyTo = replyTo;
  }

  /** Starts the last task after the current one has ended. */
  Behavior<LogOwnerCommand> begin(Task last) {
    tasks.forgetAll();
    if (log != null) {
      tasks.doSoon(last, log);
    }
    return tasks.isRunning() ? this : stop(/* clean= */ false);
  }

  @Override
  public Receive<LogOwnerCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(TaskDone.class, this::onTaskDone)
        .onAnyMessage(this::onOther)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<LogOwnerCommand> onTaskDone(TaskDone done) {
    tasks.ended();
    if (done.fault() != null && log != null) {
      failed = true;
      parts.parent().tell(new ReplicaEntity.LogFailed(done.task() + " failed", done.fault()));
    }
    if (log != null && !failed && (done.task() == Task.TRUNCATION || done.task() == Task.CLOSE)) {
      // The parent stops after it has journaled this.
      manifests.sendLast(log);
    }
    if (!failed && done.task() == Task.DELETE) {
      parts.partition().logDeleted();
    }
    if (log == null || done.task() == Task.CLOSE || done.task() == Task.DELETE) {
      return stop(log != null && !failed);
    }
    tasks.doNext(log);
    return this;
  }

  private Behavior<LogOwnerCommand> stop(boolean clean) {
    releaseMemory();
    parts.partition().goOffline(parts.partition().status().offlineReason());
    if (replyTo != null) {
      replyTo.tell(new LogOwner.Closed(parts.partition(), clean));
    }
    return Behaviors.stopped();
  }

  private Behavior<LogOwnerCommand> onPostStop() {
    releaseMemory();
    return this;
  }

  /** Only once: after the answer, the charges are the supervisor's. */
  private void releaseMemory() {
    if (!released) {
      released = true;
      parts.partition().logMemory().release();
    }
  }

  private Behavior<LogOwnerCommand> onOther(LogOwnerCommand message) {
    UndeliveredRequests.answer(message);
    return this;
  }
}
