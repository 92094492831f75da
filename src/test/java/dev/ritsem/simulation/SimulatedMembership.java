package dev.ritsem.simulation;

import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.ClusterMembers;
import dev.ritsem.broker.metadata.quorum.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * The model of Akka Cluster: which processes are members, and where the controller runs. Membership
 * is gossip: it notices late, errs, and sometimes runs two controllers at once. Only progress may
 * depend on it.
 */
final class SimulatedMembership {
  private static final int LOOK_MS = 150;
  private static final int NOTICED_AFTER_LOOKS = 8;
  private static final int ONE_IN_ERRS = 60;
  private static final int ONE_IN_STALE = 30;
  private static final int HAND_OVER_MS = 3_000;
  private static final int GOSSIP_MS = 200;
  private static final int REMOVAL_MS = 3_000;

  private final Cluster cluster;
  private final Random random;
  private final List<ClusterMembers.Listener> listeners = new ArrayList<>();

  private BrokerId current;
  private BrokerId previous;
  private int missed;
  private int selfDownings;
  private boolean erring;

  SimulatedMembership(Cluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
    this.current = cluster.brokers().get(0);
    this.previous = current;
  }

  // Members.

  static long uid(Machine machine) {
    return (long) machine.id().value() << 32 | machine.life();
  }

  private ClusterMembers.Node nodeOf(Machine machine) {
    Voter voter =
        cluster.mutation().movesDeafControllers()
            ? cluster.voters().get(cluster.brokers().indexOf(machine.id()))
            : null;
    return new ClusterMembers.Node(
        uid(machine), machine.id(), /* up= */ true, /* reachable= */ true, voter);
  }

  ClusterMembers seenBy(Machine self) {
    return new ClusterMembers() {
      @Override
      public long selfUid() {
        return uid(self);
      }

      @Override
      public void downSelf() {
        self.afterMs(0, () -> cluster.scheduler().afterMs(0, () -> restart(self.id())));
      }

      @Override
      public List<Node> all() {
        return cluster.brokers().stream()
            .map(cluster::machine)
            .filter(Machine::isAlive)
            .map(SimulatedMembership.this::nodeOf)
            .toList();
      }

      @Override
      public void watch(ActorContext<?> owner, Listener listener) {
        listeners.add(listener);
      }
    };
  }

  private void restart(BrokerId downed) {
    cluster.trace().note("broker %s has downed itself".formatted(downed));
    selfDownings++;
    cluster.kill(downed);
    if (downed.equals(current)) {
      move();
    }
    cluster.start(downed);
  }

  int selfDownings() {
    return selfDownings;
  }

  void started(Machine machine) {
    ClusterMembers.Node node = nodeOf(machine);
    gossip(GOSSIP_MS, listener -> listener.changed(node));
  }

  void ended(Machine machine) {
    long uid = uid(machine);
    gossip(REMOVAL_MS, listener -> listener.removed(uid));
  }

  private void gossip(int withinMs, Consumer<ClusterMembers.Listener> news) {
    cluster.scheduler().afterMs(random.nextInt(withinMs), () -> listeners.forEach(news));
  }

  // The controller.

  void start() {
    look();
  }

  /** From now on it makes mistakes. */
  void err() {
    erring = true;
  }

  /** From now on it makes no mistakes. */
  void heal() {
    erring = false;
    cluster.brokers().forEach(this::stopOn);
  }

  /** Where a broker looks for the controller; may be out of date. */
  BrokerId presumedController() {
    return erring && random.nextInt(ONE_IN_STALE) == 0 ? previous : current;
  }

  private void look() {
    missed = isThere(current) ? 0 : missed + 1;
    boolean errs = erring && random.nextInt(ONE_IN_ERRS) == 0;
    if (errs || missed >= NOTICED_AFTER_LOOKS) {
      move();
    } else {
      // A process that was started again there takes up the work.
      setWanted(current, true);
    }
    cluster.scheduler().afterMs(LOOK_MS, this::look);
  }

  /** Moves the controller, and stops the old one at once. */
  void handOver() {
    move();
    stopOn(previous);
  }

  private void move() {
    List<BrokerId> others = new ArrayList<>(cluster.brokers());
    others.remove(current);
    others.removeIf(broker -> !isThere(broker));
    if (others.isEmpty()) {
      return;
    }
    BrokerId old = current;
    previous = old;
    current = others.get(random.nextInt(others.size()));
    missed = 0;
    cluster.scheduler().afterMs(random.nextInt(HAND_OVER_MS), () -> stopOn(old));
    setWanted(current, true);
  }

  private void stopOn(BrokerId broker) {
    if (!broker.equals(current)) {
      setWanted(broker, false);
    }
  }

  private void setWanted(BrokerId broker, boolean wanted) {
    cluster.inProcess(broker, process -> process.control().singleton().setWanted(wanted));
  }

  /** Whether it lives and reaches a majority. */
  private boolean isThere(BrokerId broker) {
    Machine machine = cluster.machine(broker);
    if (!machine.isAlive() || machine.isPaused()) {
      return false;
    }
    long reached =
        cluster.brokers().stream()
            .filter(other -> other.equals(broker) || reaches(broker, other))
            .count();
    return reached > cluster.brokers().size() / 2;
  }

  private boolean reaches(BrokerId from, BrokerId to) {
    return cluster.machine(to).isAlive()
        && !cluster.network().isCut(from.value(), to.value())
        && !cluster.network().isCut(to.value(), from.value());
  }
}
