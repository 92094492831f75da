package dev.ritsem.broker.liveness.membership;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.DowningProvider;
import akka.cluster.UniqueAddress;
import com.typesafe.config.Config;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.akkainternal.VoterMajority;
import dev.ritsem.broker.liveness.ClusterRoles;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/**
 * The Akka downing provider of the cluster: the Split Brain Resolver with the strategy {@link
 * VoterMajority}, run by {@link MembershipTickScheduler}. Akka creates it by its name in the
 * configuration.
 */
public final class DowningByMajority extends DowningProvider {
  /** The path of {@link MembershipTimings#removal} in the configuration. */
  static final String REMOVAL_TIMEOUT = "akka.cluster.split-brain-resolver.removal-timeout";

  /** The path of {@link MembershipTimings#stable}. */
  static final String STABLE_AFTER = "akka.cluster.split-brain-resolver.stable-after";

  static final VoterMajority.Roles ROLES =
      new VoterMajority.Roles(ClusterRoles.VOTER, ClusterRoles::broker);

  private final ActorSystem system;

  /** Replaced once, after Akka has created this. */
  private volatile Supplier<Set<BrokerId>> voters = Set::of;

  /** Replaced once, too. */
  private volatile Consumer<Set<UniqueAddress>> onLost = lost -> {};

  private volatile boolean isStarting = true;

  public DowningByMajority(ActorSystem system) {
    this.system = system;
  }

  /**
   * From now on only these members count as voters. Spare controllers have the same role.
   *
   * @param voters the current ones; called on the resolver's thread
   */
  public static void countVoters(
      akka.actor.typed.ActorSystem<?> system, Supplier<Set<BrokerId>> voters) {
    if (Cluster.get(system).downingProvider() instanceof DowningByMajority provider) {
      provider.voters = voters;
    }
  }

  /** The node serves clients, so {@link DowningDelay} no longer makes allowance for its start. */
  public static void nodeHasStarted(akka.actor.typed.ActorSystem<?> system) {
    if (Cluster.get(system).downingProvider() instanceof DowningByMajority provider) {
      provider.isStarting = false;
    }
  }

  /**
   * From now on, reports the members that are lost but not downed yet (see {@link DowningDelay}).
   *
   * @param onLost called on the resolver's thread; repeatedly if this node leads the cluster
   */
  static void reportLostMembers(
      akka.actor.typed.ActorSystem<?> system, Consumer<Set<UniqueAddress>> onLost) {
    if (Cluster.get(system).downingProvider() instanceof DowningByMajority provider) {
      provider.onLost = onLost;
    }
  }

  @Override
  public FiniteDuration downRemovalMargin() {
    return duration("akka.cluster.down-removal-margin");
  }

  @Override
  public Option<Props> downingActorProps() {
    Cluster cluster = Cluster.get(system);
    DowningDelay delay =
        new DowningDelay(
            cluster.selfUniqueAddress(),
            system.settings().config().getDuration(STABLE_AFTER),
            system.settings().config().getDuration(REMOVAL_TIMEOUT),
            WatchedMembers.of(cluster)::hasEnded,
            () -> isStarting,
            lost -> onLost.accept(lost),
            SystemClock.INSTANCE::nanoTime);
    return Option.apply(
        MembershipTickScheduler.props(
            duration(STABLE_AFTER),
            new VoterMajority(
                cluster.selfDataCenter(),
                cluster.selfUniqueAddress(),
                ROLES,
                () -> voters.get(),
                delay),
            new MembershipTickScheduler.Parts(
                () -> ROLES.votersAmong(voters.get()), () -> isStarting, SystemClock.INSTANCE)));
  }

  private FiniteDuration duration(String path) {
    Config config = system.settings().config();
    Duration value = config.getDuration(path);
    return DurationConverters.toScala(value);
  }
}
