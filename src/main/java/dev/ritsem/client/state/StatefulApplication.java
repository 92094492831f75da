package dev.ritsem.client.state;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.ClassicActorSystemProvider;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.task.ApplicationInstance;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;

/**
 * A running instance of an application with state, like {@code KafkaStreams}. Instances with the
 * same application id form a streams group (KIP-1071) and share the partitions. Output, state and
 * input offsets commit in one transaction, so each record takes effect exactly once. Thread-safe.
 */
public final class StatefulApplication {
  private final ApplicationInstance instance;
  private final QueryableState state;

  private StatefulApplication(StateSettings settings, Blueprint blueprint, ActorSystem system) {
    this.instance = new ApplicationInstance(settings.config(), blueprint, system);
    this.state = new QueryableState(blueprint, instance::ask, system.dispatcher());
  }

  /**
   * Starts an instance, which runs until {@link #shutdown}, a failure, or the end of the actor
   * system. A new application reads its inputs from the beginning.
   *
   * @param application called once, to build the graphs
   * @throws IllegalArgumentException if the application is empty, uses a name twice, or has a graph
   *     that cannot run exactly once
   * @throws KafkaException if the store on disk cannot be opened
   */
  public static StatefulApplication start(
      StateSettings settings, Consumer<Topology> application, ClassicActorSystemProvider system) {
    return new StatefulApplication(
        settings, Topology.build(settings, application), system.classicSystem());
  }

  /** Returns the committed state of all instances. */
  public QueryableState state() {
    return state;
  }

  /** Returns the tasks of this instance by partition, as of the last heartbeat. */
  public List<TaskStatus> tasks() {
    return instance.tasks();
  }

  /**
   * Completes when the instance has stopped. It fails if a graph fails, or if the topics or the
   * state are unusable. Other instances then continue from the last commit. An instance waits for
   * an unreachable cluster, unless {@code ritsem.client.broker.unavailable.max.ms} is set.
   */
  public CompletionStage<Done> completion() {
    return instance.completion();
  }

  /** Commits the batches in progress, leaves the group, and returns the {@link #completion}. */
  public CompletionStage<Done> shutdown() {
    return instance.drain();
  }
}
