package dev.ritsem.node.internal.cluster;

import akka.Done;
import akka.actor.ActorSelection;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.MemberStatus;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ControlMessage;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.image.Stored;
import dev.ritsem.broker.supervision.SupervisionTree;
import dev.ritsem.node.internal.cluster.FormationCore.Decision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that makes this node join or form a cluster. It contacts the voters and carries out the
 * decisions of {@link FormationCore}. On a member it continues at a lower rate, to detect another
 * cluster with the majority.
 *
 * <p>Akka's seed nodes are not used, because only the first seed node can form a cluster: without
 * it no cluster could restart.
 */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public final class ClusterFormation extends AbstractBehavior<ClusterFormation.Command> {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  /** The actor's name on every node. */
  static final String NAME = "cluster-formation";

  private static final Duration TICK = Duration.ofMillis(50);

  private static final Duration TICK_WITHOUT_VOTE =
      Duration.ofMillis(FormationTimings.DEFAULT.greetMs());

  /** The interval on a member, which only has to detect another cluster, or its own removal. */
  private static final Duration TICK_AS_MEMBER = Duration.ofSeconds(3);

  private static final Duration GREET_AGAIN = Duration.ofMillis(500);

  private static final long FIRST_REPORT_MS = 1_000;
  private static final long NEXT_REPORT_MS = 10_000;

  /** The actor's protocol. */
  public sealed interface Command {}

  /** The messages between nodes. */
  sealed interface Message extends Command, ControlMessage {}

  /**
   * Announces this node to a voter, and may request its vote.
   *
   * @param voters that this node knows; empty if it looks for them
   */
  record Greeting(
      NodeAnnouncement from,
      boolean requestsVote,
      long sentMs,
      List<ClusterSettings.VoterAddress> voters,
      ActorRef<Answer> replyTo)
      implements Message {}

  /**
   * The response to a greeting.
   *
   * @param sentMs copied from the greeting
   * @param refusal why the node cannot join the responding node's cluster, or null
   * @param voters that the responding node knows; empty if it looks for them, too
   */
  record Answer(
      NodeAnnouncement from,
      boolean vote,
      long sentMs,
      @Nullable String refusal,
      @Stored(value = "voters", omittedIfEmpty = true) List<ClusterSettings.VoterAddress> voters)
      implements Message {
    Answer {
      voters = List.copyOf(voters);
    }

    /** The refusal for this node's operator. */
    ClusterRefusedException refused() {
      return new ClusterRefusedException(
          "the cluster rejected this node: %s (reported by node %s at %s)"
              .formatted(refusal, from.id(), from.address()));
    }
  }

  record Tick() implements Command {}

  /** A voter that is a member greets missing voters more often than other members do. */
  record GreetAgain() implements Command {}

  record BecameUp() implements Command {}

  private record VoterProbed(BrokerId voter, boolean hasResponded) implements Command {}

  /**
   * The dependencies of the actor.
   *
   * @param voters the current ones
   * @param kafka how new the metadata are that this node would begin a cluster with
   * @param incarnation the uid of this node's member, which is new at each start
   * @param clusterId the cluster id of the node's data, if it is known yet
   * @param founded called before this node forms a new cluster
   * @param listenMs how long the node waits for the greeting of a running cluster before it forms
   *     one
   * @param announced receives what other nodes say about themselves
   * @param claimed called if this node is its own only voter, but a running cluster has it as one
   *     of these
   * @param waitingFor receives the missing voters every few seconds, and finally an empty list
   */
  public record Parts(
      ClusterSettings settings,
      Supplier<List<ClusterSettings.VoterAddress>> voters,
      KafkaMetadataEnd kafka,
      String incarnation,
      Supplier<Optional<String>> clusterId,
      Clock clock,
      Runnable founded,
      long listenMs,
      Consumer<NodeAnnouncement> announced,
      Consumer<List<ClusterSettings.VoterAddress>> claimed,
      Consumer<List<BrokerId>> waitingFor) {}

  private final TimerScheduler<Command> timers;
  private final Parts parts;
  private final FormationCore core;
  private final VoterProbes probes = new VoterProbes();
  private final FormationLinks links;
  private final CompletableFuture<Done> joined;
  private final long listenUntilMs;
  private long greetMs;
  private long reportMs;
  private long repeatMs;
  private List<ClusterSettings.VoterAddress> reported = List.of();

  /**
   * Whether the cluster state has shown this node as a member. The SelfUp event can arrive earlier
   * than that state.
   */
  private boolean seenAsMember;

  private ClusterFormation(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Parts parts,
      FormationLinks links,
      CompletableFuture<Done> joined) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.joined = joined;
    this.core =
        new FormationCore(
            parts.settings(), parts.kafka(), parts.incarnation(), FormationTimings.DEFAULT);
    this.links = links;
    this.listenUntilMs = nowMs() + parts.listenMs();
    this.reportMs = nowMs() + FIRST_REPORT_MS;
    timers.startTimerWithFixedDelay(
        new Tick(), Duration.ZERO, isVoter() ? TICK : TICK_WITHOUT_VOTE);
  }

  /**
   * Starts joining or forming the cluster.
   *
   * @return completes when the node is a member, which requires a majority of the voters; fails
   *     with {@link ClusterRefusedException} if the cluster rejects the node
   */
  public static CompletionStage<Done> start(ActorSystem<?> system, Parts parts) {
    CompletableFuture<Done> joined = new CompletableFuture<>();
    SupervisionTree.of(system).spawn(create(parts, AkkaFormationLinks::new, joined), NAME);
    return joined;
  }

  static Behavior<Command> create(
      Parts parts,
      Function<ActorContext<Command>, FormationLinks> links,
      CompletableFuture<Done> joined) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new ClusterFormation(context, timers, parts, links.apply(context), joined)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Greeting.class, this::onGreeting)
        .onMessage(Answer.class, this::onAnswer)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(GreetAgain.class, again -> onGreetAgain())
        .onMessage(VoterProbed.class, this::onVoterProbed)
        .onMessage(BecameUp.class, up -> onBecameUp())
        .build();
  }

  private Behavior<Command> onGreeting(Greeting greeting) {
    if (hasBegunToLeave()) {
      return this;
    }
    parts.announced().accept(greeting.from());
    if (isClaimedBy(greeting)) {
      parts.claimed().accept(greeting.voters());
      return end();
    }
    MembershipView view = view();
    core.votersAre(parts.voters().get());
    FormationCore.Verdict verdict =
        core.onGreeting(nowMs(), view, clusterId(), greeting.from(), greeting.requestsVote());
    if (verdict.refusal() != null) {
      logger.warn(
          "The node at {} is not allowed to join the cluster: {}",
          greeting.from().address(),
          verdict.refusal());
    }
    greeting
        .replyTo()
        .tell(
            new Answer(
                core.announcement(view, clusterId()),
                verdict.vote(),
                greeting.sentMs(),
                verdict.refusal(),
                parts.voters().get()));
    return this;
  }

  /**
   * Whether a cluster that has grown out of this node misses it, while it takes itself for a new
   * one.
   */
  private boolean isClaimedBy(Greeting greeting) {
    ClusterSettings own = parts.settings();
    ClusterSettings.VoterAddress self = new ClusterSettings.VoterAddress(own.self(), own.address());
    String theirs = greeting.from().clusterId();
    return parts.voters().get().equals(List.of(self))
        && greeting.voters().size() > 1
        && greeting.voters().contains(self)
        && theirs != null
        && !theirs.equals(clusterId());
  }

  private Behavior<Command> onGreetAgain() {
    greet(view());
    return this;
  }

  private Behavior<Command> onAnswer(Answer answer) {
    parts.announced().accept(answer.from());
    if (answer.refusal() != null && joined.isDone()) {
      // A member keeps running: starting nodes need its responses.
      logger.warn(
          "The node at {} rejected this node: {}. Check the settings and data directories of"
              + " both nodes",
          answer.from().address(),
          answer.refusal());
      return this;
    }
    if (answer.refusal() != null) {
      ClusterRefusedException refused = answer.refused();
      logger.error(refused.getMessage());
      joined.completeExceptionally(refused);
      return end();
    }
    core.onAnswer(nowMs(), answer.from(), answer.vote(), answer.sentMs());
    return act();
  }

  private Behavior<Command> onTick() {
    if (nowMs() >= greetMs) {
      MembershipView view = view();
      core.votersAre(parts.voters().get());
      greetMs = nowMs() + (joined.isDone() ? 0 : core.greetingPauseMs(nowMs()));
      greet(view);
      if (joined.isDone()) {
        probeVoters(view);
      }
    }
    return act();
  }

  private void probeVoters(MembershipView view) {
    List<ClusterSettings.VoterAddress> members =
        parts.voters().get().stream()
            .filter(one -> view.contains(one.id(), one.address()))
            .toList();
    for (ClusterSettings.VoterAddress voter : probes.nextRound(members)) {
      getContext()
          .pipeToSelf(
              links.probe(voter.address(), TICK_AS_MEMBER.multipliedBy(VoterProbes.UNANSWERED_MAX)),
              (found, failure) -> new VoterProbed(voter.id(), failure == null));
    }
  }

  private Behavior<Command> onVoterProbed(VoterProbed probed) {
    if (probed.hasResponded()) {
      probes.responded(probed.voter());
      return this;
    }
    if (!probes.isCutOff(parts.voters().get().size())) {
      return this;
    }
    logger.warn(
        "No response for {} s from {}, a majority of the voters. This node has probably been"
            + " removed; restarting to rejoin",
        VoterProbes.UNANSWERED_MAX * TICK_AS_MEMBER.toSeconds(),
        MissingNodes.named(probes.silent()));
    return leave();
  }

  private Behavior<Command> leave() {
    links.down();
    return end();
  }

  private Behavior<Command> end() {
    links.release();
    return Behaviors.stopped();
  }

  private Behavior<Command> onBecameUp() {
    logger.info(
        "Node {} joined the cluster at {}", parts.settings().self(), parts.settings().address());
    parts.waitingFor().accept(List.of());
    joined.complete(Done.getInstance());
    // Replaces the faster timer.
    timers.startTimerWithFixedDelay(new Tick(), TICK_AS_MEMBER);
    return this;
  }

  private void greet(MembershipView view) {
    if (hasBegunToLeave()) {
      return;
    }
    Greeting greeting =
        new Greeting(
            core.announcement(view, clusterId()),
            core.requestsVotes(nowMs(), view, clusterId()),
            nowMs(),
            parts.voters().get(),
            getContext().getSelf().narrow());
    for (ClusterSettings.VoterAddress voter : parts.voters().get()) {
      if (!voter.id().equals(parts.settings().self())
          && !view.reaches(voter.id(), voter.address())) {
        links.send(voter.address(), greeting);
        if (joined.isDone() && isVoter()) {
          timers.startSingleTimer(new GreetAgain(), GREET_AGAIN);
        }
      }
    }
  }

  private boolean isVoter() {
    return parts.voters().get().stream().anyMatch(one -> one.id().equals(parts.settings().self()));
  }

  /** The actor of another node. */
  static ActorSelection actorAt(ActorSystem<?> system, NodeAddress address) {
    return Adapter.toClassic(system)
        .actorSelection(
            "akka://%s@%s:%s/system/%s"
                .formatted(system.name(), address.hostForAkka(), address.port(), NAME));
  }

  private Behavior<Command> act() {
    MemberStatus status = links.status();
    if (isLeaving(status) && (seenAsMember || !status.equals(MemberStatus.removed()))) {
      // The node has left the cluster and must restart to join again.
      return end();
    }
    seenAsMember = seenAsMember || !isLeaving(status);
    if (nowMs() < listenUntilMs) {
      return this;
    }
    Decision decision = core.decide(nowMs(), view(), clusterId());
    if (decision instanceof FormationCore.Join join) {
      logger.debug("Joining the cluster of node {} at {}", join.id(), join.member());
      links.join(join.member());
    } else if (decision instanceof FormationCore.Found) {
      logger.info(
          "Forming a new cluster with the agreement of a majority of the voters: {}", voters());
      parts.founded().run();
      links.found();
    } else if (decision instanceof FormationCore.Restart restart) {
      logger.warn(
          "Leaving a cluster with {} of {} voters: node {} at {} is in another cluster"
              + " with {} voters",
          restart.voters(),
          parts.voters().get().size(),
          restart.seen().id(),
          restart.seen().address(),
          restart.seen().voters());
      return leave();
    } else if (decision instanceof FormationCore.Wait wait) {
      report(wait.missing());
    }
    return this;
  }

  private void report(List<ClusterSettings.VoterAddress> missing) {
    boolean news = !missing.equals(reported);
    if (missing.isEmpty() || nowMs() < (news ? reportMs : repeatMs)) {
      return;
    }
    reported = missing;
    reportMs = nowMs() + FIRST_REPORT_MS;
    repeatMs = nowMs() + NEXT_REPORT_MS;
    List<BrokerId> ids = missing.stream().map(ClusterSettings.VoterAddress::id).toList();
    logger.info(
        "Waiting for {} ({}): a cluster needs {} of its {} voters",
        MissingNodes.named(ids),
        String.join(", ", missing.stream().map(voter -> voter.address().toString()).toList()),
        parts.settings().majority(),
        parts.voters().get().size());
    parts.waitingFor().accept(ids);
  }

  private static String named(ClusterSettings.VoterAddress voter) {
    return "node %s at %s".formatted(voter.id(), voter.address());
  }

  private List<String> voters() {
    return parts.voters().get().stream().map(ClusterFormation::named).toList();
  }

  private @Nullable String clusterId() {
    return parts.clusterId().get().orElse(null);
  }

  private MembershipView view() {
    // A node that has not joined yet also has the status removed.
    return isLeaving(links.status())
        ? MembershipView.OUTSIDE
        : new MembershipView(true, links.others());
  }

  /**
   * The others drop a leaving member from their views before it knows that. Its announcements would
   * look like those of a larger cluster, and the last voter would restart to join it.
   */
  private boolean hasBegunToLeave() {
    return links.status().equals(MemberStatus.leaving());
  }

  static boolean isLeaving(MemberStatus status) {
    return status.equals(MemberStatus.down())
        || status.equals(MemberStatus.exiting())
        || status.equals(MemberStatus.removed());
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime());
  }
}
