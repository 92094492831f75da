package dev.ritsem.client.internal.task;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.state.BatchRunner;
import dev.ritsem.client.internal.state.ProcessedBatch;
import dev.ritsem.client.internal.state.StateQuery;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.state.TaskStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The shell of a {@link TaskCore}, which materializes the application's graph for each batch. */
final class TaskStage extends InstanceStage<TaskCore> {
  private final int partition;
  private final Store store;
  private final Consumer<TaskStatus> listener;

  /** Null if the next status must be reported even if it has not changed. */
  private TaskStatus.@Nullable Phase reported;

  private boolean closing;
  private boolean discarding;

  TaskStage(InstanceContext instance, int partition, Consumer<TaskStatus> listener) {
    super(instance);
    this.partition = partition;
    this.store = instance.stores().open("task/" + partition);
    this.listener = listener;
  }

  @Override
  TaskCore createCore(CoreFactory cores) {
    return new TaskCore(cores, partition, store, this::process, nowMs());
  }

  private void process(TaskBatch batch, Consumer<ProcessedBatch> done) {
    BatchRunner runner =
        new BatchRunner(
            instance.blueprint(),
            instance.globalTables(),
            instance.storeAccess(),
            instance.materializer());
    Callbacks.onComplete(
        runner.run(batch),
        (result, failure) -> {
          if (failure == null) {
            tell(core -> done.accept(result));
          } else {
            tell(core -> stop(failure));
          }
        });
  }

  void onHeartbeat(Optional<GroupMemberIdentity> member, boolean isActive) {
    tell(core -> {
      member.ifPresentOrElse(
          identity -> core.onHeartbeat(identity, isActive && !closing, nowMs()), core::revoke);
      reported = null;
    });
  }

  /** Stops after the current transaction, and optionally deletes the local state. */
  void close(boolean discard) {
    tell(core -> {
      closing = true;
      discarding |= discard;
      core.revoke();
    });
  }

  CompletionStage<Optional<byte[]>> ask(StateQuery query) {
    CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
    tell(core -> answer.complete(core.answer(query)), () -> answer.complete(Optional.empty()));
    return answer;
  }

  @Override
  protected void afterPoll(TaskCore core) {
    TaskStatus status = core.status();
    if (status.phase() != reported) {
      reported = status.phase();
      listener.accept(status);
    }
    if (closing && status.phase() == TaskStatus.Phase.STANDBY) {
      if (discarding) {
        store.clear();
      }
      stop(null);
    }
  }
}
