package dev.ritsem.client.internal.task;

import akka.Done;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.state.TaskStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The shell of a {@link StreamsMemberCore}, and the parent of the instance's other stages. It
 * starts and stops tasks as the group assigns them. If a child fails, the other tasks finish their
 * transactions and the instance leaves the group.
 */
final class MemberStage extends InstanceStage<StreamsMemberCore> {
  /** An unassigned task is kept this long, because a rebalance often returns it in another role. */
  private static final long LINGER_MS = 30_000;

  private final QueryStage queries;
  private final Map<Integer, TaskStage> tasks = new HashMap<>();
  private final Map<Integer, Long> unassignedSinceMs = new HashMap<>();
  private volatile List<TaskStatus> statuses = List.of();
  private boolean draining;
  private @Nullable Throwable firstFailure;

  MemberStage(InstanceContext instance, QueryStage queries) {
    super(instance);
    this.queries = queries;
  }

  @Override
  StreamsMemberCore createCore(CoreFactory cores) {
    return new StreamsMemberCore(
        cores, instance.instanceId(), () -> tell(this::reconcile), nowMs());
  }

  List<TaskStatus> statuses() {
    return statuses;
  }

  /** Stops once all tasks have finished their transactions. Thread-safe. */
  void drain(@Nullable Throwable failure) {
    tell(core -> {
      firstFailure = firstFailure == null ? failure : firstFailure;
      draining = true;
      tasks.values().forEach(task -> task.close(/* discard= */ false));
    });
  }

  private void reconcile(StreamsMemberCore core) {
    long nowMs = nowMs();
    Set<Integer> assigned = core.tasks().all();
    for (int partition : assigned) {
      unassignedSinceMs.remove(partition);
      if (!draining) {
        tasks.computeIfAbsent(partition, this::startTask);
      }
    }
    tasks.forEach((partition, task) -> {
      task.onHeartbeat(core.identity(), core.tasks().isActive(partition));
      if (!assigned.contains(partition)
          && nowMs - unassignedSinceMs.computeIfAbsent(partition, any -> nowMs) > LINGER_MS) {
        task.close(/* discard= */ true);
      }
    });
  }

  private TaskStage startTask(int partition) {
    TaskStage task =
        new TaskStage(instance, partition, status -> tell(core -> onStatus(core, status)));
    task.start(instance.storeAccess());
    Callbacks.onComplete(
        task.ended(),
        (done, failure) -> {
          if (failure != null) {
            drain(failure);
          }
          tell(core -> {
            tasks.remove(partition);
            core.tasks().onClosed(partition);
          });
        });
    return task;
  }

  private void onStatus(StreamsMemberCore core, TaskStatus status) {
    core.onStatus(status, nowMs());
    queries.onStatus(Objects.requireNonNull(tasks.get(status.partition())), status);
  }

  @Override
  protected void afterPoll(StreamsMemberCore core) {
    statuses = core.tasks().statuses();
    if (draining && tasks.isEmpty()) {
      stop(firstFailure);
    }
  }

  @Override
  protected List<OutgoingRequest> onStop(StreamsMemberCore core) {
    statuses = List.of();
    tasks.values().forEach(task -> task.close(/* discard= */ false));
    return core.leave();
  }

  /** Completes when this stage and its tasks have ended, with the outcome of this stage. */
  CompletionStage<Done> endedWithTasks() {
    return ended()
        .handle((done, failure) ->
            tasks.values().stream()
                .map(task -> task.ended().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(CompletableFuture::allOf)
        .handle((done, consequence) -> ended())
        .thenCompose(outcome -> outcome);
  }
}
