package dev.ritsem.client.internal.task;

import akka.Done;
import dev.ritsem.client.internal.store.Store;
import java.util.concurrent.CompletableFuture;

/** The shell of a {@link GlobalTableCore}. */
final class GlobalTableStage extends InstanceStage<GlobalTableCore> {
  private final String topic;
  private final Store rows;
  private final CompletableFuture<Done> loaded = new CompletableFuture<>();

  GlobalTableStage(InstanceContext instance, String topic, Store rows) {
    super(instance);
    this.topic = topic;
    this.rows = rows;
  }

  CompletableFuture<Done> loaded() {
    return loaded;
  }

  @Override
  GlobalTableCore createCore(CoreFactory cores) {
    return new GlobalTableCore(cores, topic, rows, nowMs());
  }

  @Override
  protected void afterPoll(GlobalTableCore core) {
    if (core.isLoaded()) {
      loaded.complete(Done.done());
    }
  }
}
