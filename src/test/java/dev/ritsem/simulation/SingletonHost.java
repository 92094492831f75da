package dev.ritsem.simulation;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.liveness.ControllerSingleton;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.broker.liveness.VoterPolicy;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.CommitListener;
import dev.ritsem.broker.metadata.controller.ControllerDeployment;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quorum.QuorumNode;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The model of {@code ControllerHost} in one process. It runs the product's {@link
 * ControllerSingleton} while {@link SimulatedMembership} says so, and shows its commits to the
 * observer.
 */
final class SingletonHost {
  /** Longer than a run. */
  private static final Duration REPLY_LIMIT = Duration.ofMinutes(5);

  private final BrokerProcess process;
  private final Cluster cluster;
  private final Machine machine;
  private final HeartbeatReceiver heartbeats;
  private final ActorRef<Boolean> manager;

  private boolean wanted;
  private @Nullable ActorRef<ControllerMessage> running;
  private boolean stopping;

  SingletonHost(BrokerProcess process, HeartbeatReceiver heartbeats) {
    this.process = process;
    this.cluster = process.cluster();
    this.machine = process.machine();
    this.heartbeats = heartbeats;
    this.manager =
        process.system().systemActorOf(Behaviors.setup(this::manager), "singleton", Props.empty());
  }

  void setWanted(boolean runs) {
    if (runs != wanted) {
      wanted = runs;
      manager.tell(runs);
    }
  }

  boolean isRunning() {
    return running != null;
  }

  /** Sends a message to the controller. It is lost if none runs here. */
  void tell(ControllerMessage message) {
    if (running != null) {
      running.tell(message);
    }
  }

  /** Sends a message with a reply to the controller. It is lost if none runs here. */
  <R> void ask(Function<ActorRef<R>, ControllerMessage> message, Consumer<R> replied) {
    if (running != null) {
      AskPattern.ask(running, message, REPLY_LIMIT, process.system().scheduler())
          .thenAcceptAsync(replied, Runnable::run);
    }
  }

  private Behavior<Boolean> manager(ActorContext<Boolean> context) {
    return Behaviors.receive(Boolean.class)
        .onAnyMessage(runs -> adjust(context))
        .onSignal(Terminated.class, signal -> onTerminated(context))
        .build();
  }

  private Behavior<Boolean> adjust(ActorContext<Boolean> context) {
    if (wanted && running == null) {
      running = context.spawn(ControllerSingleton.create(parts(), Observed::new), "controller");
      context.watch(running);
    } else if (!wanted && running != null) {
      stopping = true;
      context.stop(running);
    }
    return Behaviors.same();
  }

  private Behavior<Boolean> onTerminated(ActorContext<Boolean> context) {
    if (!stopping) {
      process.fail("has a controller that has stopped by itself");
    }
    stopping = false;
    running = null;
    return adjust(context);
  }

  private ControllerSingleton.Parts parts() {
    Settings settings = cluster.scenario().settings();
    ControllerSettings controller = ControllerSettings.of(settings);
    return new ControllerSingleton.Parts(
        new ControllerDeployment(
            Cluster.CLUSTER_ID,
            /* formatted= */ true,
            machine.id(),
            QuorumNode.JOURNAL_PLUGIN_ID,
            QuorumNode.SNAPSHOT_PLUGIN_ID),
        controller,
        cluster.voters(),
        liveness ->
            MetadataSubjects.control(
                    controller,
                    ClusterFixture.configRules(new LogConfigRules(() -> settings, any -> true)),
                    liveness,
                    new MutationQuotas(settings, machine.clock()),
                    ClockAndRandomness.of(machine.clock(), cluster.random()))
                .within(cluster.mutation().growthLimit(liveness, settings)),
        ClusterScenario.TIMINGS,
        VoterPolicy.MANUAL,
        cluster.membership().seenBy(machine),
        heartbeats,
        machine.clock(),
        cluster.ids());
  }

  private final class Observed implements CommitListener {
    private final CommitListener brokers;
    private ClusterImage image = ClusterImage.EMPTY;

    Observed(CommitListener brokers) {
      this.brokers = brokers;
    }

    @Override
    public void recovered(ClusterImage recovered) {
      report(recovered);
      brokers.recovered(recovered);
    }

    @Override
    public void committed(List<MetadataEvent> events, ClusterImage after) {
      for (MetadataEvent event : events) {
        cluster.trace().note("controller %s commits %s".formatted(machine.id(), event));
        report(image.apply(event));
      }
      process.checkAfterAction(() ->
          cluster
              .observer()
              .writerCommitted(machine.id(), machine.life(), after.controllerEpoch()));
      brokers.committed(events, after);
    }

    private void report(ClusterImage committed) {
      image = committed;
      process.checkAfterAction(() -> cluster.observer().metadataCommitted(machine.id(), committed));
    }
  }
}
