package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The cluster simulation with three voters, of which only two are active brokers, and a controller
 * on one of these that stops hearing the other. The third node sends no heartbeats, so it is fenced
 * and only votes, like a controller-only node.
 */
@ExtendWith(QuietLogs.class)
@Tag("pre-merge")
class DeafControllerSimulationTest {
  private static final int CUT_AFTER_MS = 4_000;
  private static final int FAILOVER_MS_MAX = 10_000;
  private static final int WATCHED_MS = 20_000;

  private enum Cause {
    CONTROLLERS_PORT,
    /** No voter gets the heartbeats of the other broker. The controller's node is healthy. */
    MUTE_BROKER,
    /** Without that port, the other broker reaches no majority, wherever the controller runs. */
    CONTROLLERS_PORT_WHILE_A_VOTER_IS_DOWN
  }

  private static final class Silence extends ClusterMutation {
    private final Cause cause;
    private BiPredicate<BrokerId, BrokerId> isLost = (broker, voter) -> false;
    private @Nullable Cluster formed;

    Silence(Cause cause) {
      this.cause = cause;
    }

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      return drawn.with(Set.of(), Set.of()).withDurableTopic(3);
    }

    @Override
    long faultsMs() {
      return CUT_AFTER_MS + WATCHED_MS + 1_000;
    }

    @Override
    boolean movesDeafControllers() {
      return true;
    }

    @Override
    boolean losesHeartbeat(BrokerId broker, BrokerId voter) {
      return isLost.test(broker, voter);
    }

    @Override
    BrokerCondition condition(Machine machine) {
      return formed == null
          ? BrokerCondition.WELL
          : new BrokerCondition(
              0, 0, false, formed.unreachableFrom(machine.id()), NodeRoom.UNLIMITED);
    }

    @Override
    void formed(Cluster cluster) {
      formed = cluster;
      cluster.membership().heal();
      BrokerId controller = cluster.membership().presumedController();
      List<BrokerId> others = new ArrayList<>(cluster.brokers());
      others.remove(controller);
      BrokerId third = others.remove(cluster.random().nextInt(others.size()));
      isLost = (broker, voter) -> broker.equals(third);
      if (cause == Cause.CONTROLLERS_PORT_WHILE_A_VOTER_IS_DOWN) {
        cluster.kill(third);
      }
      cluster.scheduler().afterMs(CUT_AFTER_MS, () -> cut(cluster, controller, others.get(0)));
    }

    private void cut(Cluster cluster, BrokerId controller, BrokerId other) {
      if (cause == Cause.MUTE_BROKER) {
        isLost = isLost.or((broker, voter) -> broker.equals(other) && !voter.equals(other));
      } else {
        cluster.network().setListening(controller.value(), false);
      }
      boolean moves = cause == Cause.CONTROLLERS_PORT;
      BrokerId survivor = moves ? other : controller;
      Scheduler scheduler = cluster.scheduler();
      scheduler.afterMs(FAILOVER_MS_MAX, () -> mustLeadAll(cluster, survivor));
      scheduler.afterMs(
          WATCHED_MS,
          () -> {
            mustLeadAll(cluster, survivor);
            assertThat(cluster.membership().selfDownings()).isEqualTo(moves ? 1 : 0);
            assertThat(BrokersImage.of(cluster.observer().image()).isActive(other))
                .isEqualTo(moves);
            isLost = (broker, voter) -> false;
          });
    }

    private static void mustLeadAll(Cluster cluster, BrokerId broker) {
      assertThat(cluster.observer().clientPartitions())
          .extracting(partition -> cluster.observer().registration(partition).leader())
          .as("the leaders")
          .containsOnly(broker);
      assertThat(cluster.process(broker).control().session().held()).as("its lease").isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource(Cause.class)
  void theBrokerThatReachesAMajorityLeads(Cause cause) {
    Seeds.forEach(
        getClass(),
        Integer.getInteger("ritsem.simulation.seeds", 1),
        seed -> new Simulation(seed, new Silence(cause), Simulation.invariants()).run());
  }
}
