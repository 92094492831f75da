package dev.ritsem.node.internal.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.node.internal.cluster.ClusterFormation.Answer;
import dev.ritsem.node.internal.cluster.ClusterFormation.Command;
import dev.ritsem.node.internal.cluster.ClusterFormation.Greeting;
import dev.ritsem.node.internal.cluster.ClusterFormation.Tick;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that finds the voters of a node whose settings only have addresses ({@code
 * controller.quorum.bootstrap.servers}). It runs before {@link ClusterFormation} and speaks its
 * protocol, so it also answers other nodes that look for the voters.
 */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public final class VoterDiscovery extends AbstractBehavior<Command> {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** The number of intervals before the first report, 1 s, and between two, 10 s. */
  private static final int FIRST_REPORT = 4;

  private static final int REPORT_EVERY = 40;

  private final NodeAnnouncement self;
  private final List<NodeAddress> servers;
  private final Set<NodeAddress> spellings;
  private final VoterDiscoveryCore core;
  private final CompletableFuture<List<VoterAddress>> found;
  private int ticks;

  private VoterDiscovery(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeAnnouncement self,
      List<NodeAddress> servers,
      CompletableFuture<List<VoterAddress>> found) {
    super(context);
    this.self = self;
    this.servers = servers;
    this.spellings = spellings(servers);
    this.core = new VoterDiscoveryCore(new VoterAddress(self.id(), self.address()), servers);
    this.found = found;
    timers.startTimerWithFixedDelay(new Tick(), Duration.ZERO, INTERVAL);
  }

  /**
   * Asks until the voters are known.
   *
   * @param settings of this node, without voters
   * @param incarnation random id of this start of the node
   * @return fails with {@link ClusterRefusedException} if the cluster rejects the node
   */
  public static CompletionStage<List<VoterAddress>> start(
      ActorSystem<?> system,
      ClusterSettings settings,
      List<NodeAddress> servers,
      String incarnation) {
    NodeAnnouncement self =
        new NodeAnnouncement(
            settings.self(), incarnation, settings.address(), null, false, 0, 0, 0);
    CompletableFuture<List<VoterAddress>> found = new CompletableFuture<>();
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Behaviors.withTimers(
                timers -> new VoterDiscovery(context, timers, self, servers, found)));
    system.systemActorOf(behavior, ClusterFormation.NAME, Props.empty());
    return found;
  }

  /**
   * The addresses as they are given, and as a node may know itself: it ignores messages to another
   * name of its host.
   */
  private static Set<NodeAddress> spellings(List<NodeAddress> servers) {
    Set<NodeAddress> all = new LinkedHashSet<>(servers);
    for (NodeAddress server : servers) {
      try {
        for (InetAddress address : InetAddress.getAllByName(server.host())) {
          all.add(new NodeAddress(address.getHostAddress(), server.port()));
          if (address.isLoopbackAddress()) {
            all.add(new NodeAddress("localhost", server.port()));
          }
        }
      } catch (UnknownHostException e) {
        logger.warn("Cannot resolve the host of {}", server);
      }
    }
    return all;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Greeting.class, this::onGreeting)
        .onMessage(Answer.class, this::onAnswer)
        .onMessage(Tick.class, tick -> onTick())
        .build();
  }

  private Behavior<Command> onGreeting(Greeting greeting) {
    greeting.replyTo().tell(new Answer(self, false, greeting.sentMs(), null, List.of()));
    return this;
  }

  private Behavior<Command> onAnswer(Answer answer) {
    if (answer.refusal() != null) {
      found.completeExceptionally(answer.refused());
      return this;
    }
    core.onAnswer(answer.from(), answer.voters());
    core.voters().ifPresent(found::complete);
    return this;
  }

  private Behavior<Command> onTick() {
    if (found.isDone()) {
      // Other nodes may still ask.
      return this;
    }
    if (++ticks % REPORT_EVERY == FIRST_REPORT) {
      logger.info(
          "Waiting for the nodes at {} to discover the voters or form a new cluster",
          core.missing());
    }
    Greeting greeting = new Greeting(self, false, 0, List.of(), getContext().getSelf().narrow());
    for (NodeAddress server : ticks < FIRST_REPORT ? servers : spellings) {
      if (!server.equals(self.address())) {
        ClusterFormation.actorAt(getContext().getSystem(), server)
            .tell(greeting, akka.actor.ActorRef.noSender());
      }
    }
    return this;
  }
}
