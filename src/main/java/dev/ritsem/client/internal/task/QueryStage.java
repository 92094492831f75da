package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.state.StateQuery;
import dev.ritsem.client.state.TaskStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The shell of a {@link QueryCore}. */
final class QueryStage extends InstanceStage<QueryCore> {

  QueryStage(InstanceContext instance) {
    super(instance);
  }

  @Override
  QueryCore createCore(CoreFactory cores) {
    return new QueryCore(cores, instance.instanceId(), nowMs());
  }

  CompletionStage<byte[]> ask(StateQuery query) {
    CompletableFuture<CompletionStage<byte[]>> accepted = new CompletableFuture<>();
    tell(
        core -> accepted.complete(core.ask(query, nowMs())),
        () -> {
          if (!accepted.isDone()) {
            accepted.completeExceptionally(stopped());
          }
        });
    return accepted.thenCompose(answer -> answer);
  }

  void onStatus(TaskStage task, TaskStatus status) {
    tell(core -> {
      if (status.phase() == TaskStatus.Phase.RUNNING) {
        core.serve(
            status.partition(),
            (query, reply) ->
                task.ask(query).thenAccept(answer -> tell(same -> reply.accept(answer))));
      } else {
        core.stopServing(status.partition());
      }
    });
  }

  @Override
  protected List<OutgoingRequest> onStop(QueryCore core) {
    core.failAll(stopped());
    return List.of();
  }

  private static IllegalStateException stopped() {
    return new IllegalStateException("This instance of the application has stopped");
  }
}
