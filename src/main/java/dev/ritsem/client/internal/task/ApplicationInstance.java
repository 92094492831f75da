package dev.ritsem.client.internal.task;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.stream.ActorAttributes;
import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.state.StateQuery;
import dev.ritsem.client.internal.store.HeapStore;
import dev.ritsem.client.internal.store.RocksStores;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.store.Stores;
import dev.ritsem.client.state.TaskStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The composition root of one running instance of an application. */
public final class ApplicationInstance {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationInstance.class);

  private final QueryStage queries;
  private final MemberStage member;
  private final CompletionStage<Done> completion;

  /** Opens the stores and starts the instance. */
  public ApplicationInstance(ClientConfig config, Blueprint blueprint, ActorSystem system) {
    String applicationId = blueprint.topics().applicationId();
    InstanceContext instance = open(config, blueprint, system);
    queries = new QueryStage(instance);
    member = new MemberStage(instance, queries);
    member.start(Attributes.none());
    startChild(queries, Attributes.none());
    joinAfterLoading(instance);
    Cancellable onShutdown =
        CoordinatedShutdown.get(system)
            .addCancellableTask(
                CoordinatedShutdown.PhaseServiceStop(),
                "stop-" + applicationId,
                (Supplier<CompletionStage<Done>>) this::drain);
    Executor closing = IdleThreads.of("ritsem-state-close", 1);
    completion =
        member
            .endedWithTasks()
            .whenCompleteAsync(
                (done, failure) -> {
                  if (failure != null) {
                    LOG.error(
                        "This instance of the application {} has stopped",
                        applicationId,
                        CompletionCause.of(failure));
                  }
                  onShutdown.cancel();
                  instance.materializer().shutdown();
                  instance.stores().close();
                },
                closing);
  }

  private static InstanceContext open(
      ClientConfig config, Blueprint blueprint, ActorSystem system) {
    String directory = config.get(StateKeys.STATE_DIR);
    Stores stores =
        directory.isEmpty()
            ? name -> new HeapStore()
            : onDisk(Path.of(directory, blueprint.topics().applicationId()), config);
    Map<String, Store> tables = new HashMap<>();
    blueprint
        .topics()
        .globalTables()
        .forEach(topic -> tables.put(topic, stores.open("table/" + topic)));
    Attributes storeAccess =
        directory.isEmpty() ? Attributes.none() : Attributes.apply(ActorAttributes.IODispatcher());
    return new InstanceContext(
        Uuid.randomUuid().toString(),
        config,
        blueprint,
        stores,
        tables,
        storeAccess,
        Materializer.createMaterializer(system));
  }

  private static Stores onDisk(Path directory, ClientConfig config) {
    try {
      return new RocksStores(directory, config.get(StateKeys.DISK_CACHE_BYTES));
    } catch (NoClassDefFoundError e) {
      throw new IllegalStateException(
          "state.dir is set, which requires the dependency org.rocksdb:rocksdbjni", e);
    }
  }

  private void joinAfterLoading(InstanceContext instance) {
    List<CompletableFuture<Done>> loaded = new ArrayList<>();
    instance
        .globalTables()
        .forEach((topic, rows) -> {
          GlobalTableStage table = new GlobalTableStage(instance, topic, rows);
          startChild(table, instance.storeAccess());
          loaded.add(table.loaded());
        });
    Callbacks.onSuccess(
        CompletableFuture.allOf(loaded.toArray(CompletableFuture<?>[]::new)),
        () -> member.tell(StreamsMemberCore::join));
  }

  private void startChild(InstanceStage<?> child, Attributes attributes) {
    child.start(attributes);
    Callbacks.onComplete(child.ended(), (done, failure) -> member.drain(failure));
  }

  public CompletionStage<byte[]> ask(StateQuery query) {
    return queries.ask(query);
  }

  public List<TaskStatus> tasks() {
    return member.statuses();
  }

  public CompletionStage<Done> completion() {
    return completion;
  }

  public CompletionStage<Done> drain() {
    member.drain(null);
    return completion;
  }
}
