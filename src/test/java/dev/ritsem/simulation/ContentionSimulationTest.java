package dev.ritsem.simulation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.broker.replication.hosting.ReplicaHost;
import dev.ritsem.simulation.Operator.Operation;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with more work than threads and queues take at once, on top of all other
 * faults. Work that waits for its turn must be neither lost nor reordered where order matters.
 */
@ExtendWith(QuietLogs.class)
class ContentionSimulationTest {
  private static final int PARTITIONS = 3;

  /** More producers than a broker has requests with markers in flight. */
  private static final int CROWD = 36;

  /** Two of them send each offset more often than the commits of a user may wait for the log. */
  private static final int OFFSET_COPIES = 64;

  /** As in {@code BrokerBatches}. */
  private static final int REQUESTS_IN_FLIGHT_MAX = 16;

  private static final int MESSAGES_PER_TURN = 3;

  /** Responses to markers arrive only at multiples of this. */
  private static final int MARKER_PERIOD_MS = 3_000;

  private static final long FAULTS_MS = 8_000;

  /** What has to wait for its turn. */
  enum Wait {
    OVERTAKEN_ACTOR,
    ACTOR_WITH_MESSAGES_LEFT,
    FLUSH_OF_CLOSED_SEGMENTS,
    WAKING_REPLICA,
    LOG_OPENING,
    TIMESTAMP_SEARCH,
    COLD_READ,
    COMPACTION,
    TRANSACTIONAL_COMMIT,
    VERIFICATION,
    MARKER
  }

  /** The requests with markers that one process has in flight to one broker. */
  private static final class MarkerRequests {
    private int inFlight;
    private boolean wereAtLimit;
  }

  private record MarkerRoute(BrokerProcess from, BrokerId to) {}

  private static final class Contention extends ClusterMutation {
    private final Set<Wait> reached = EnumSet.noneOf(Wait.class);
    private final Map<MarkerRoute, MarkerRequests> markers = new HashMap<>();
    private @Nullable Cluster cluster;
    private long slowUntilMs;

    @Override
    ClusterScenario scenario(ClusterScenario drawn) {
      ClusterScenario scenario =
          drawn
              .withLargeSegments(ClusterScenario.SEGMENT_BYTES_MIN, PARTITIONS)
              .withSettings(
                  Map.of(
                      ReplicationSettings.BACKGROUND_THREADS, "1",
                      LogSettings.RECOVERY_THREADS_PER_DATA_DIR, "1"));
      // An unclean election can lose what a coordinator has acknowledged.
      return drawn.operations().contains(Operation.ACCEPT_LOSS)
              || drawn.operations().contains(Operation.ACCEPT_LOST_MARKER)
          ? scenario
          : scenario.withCoordinators();
    }

    @Override
    void assembled(Cluster assembled) {
      cluster = assembled;
    }

    private Cluster cluster() {
      return Objects.requireNonNull(cluster);
    }

    @Override
    long faultsMs() {
      return FAULTS_MS;
    }

    @Override
    void formed(Cluster formed) {
      slowUntilMs = formed.scheduler().nowMs() + faultsMs();
    }

    /** As if a turn ended after its slice, which Akka measures with the real clock. */
    @Override
    Config actorConfig(Config usual) {
      Map<String, Integer> changes = new HashMap<>();
      for (int loop = 0; loop < SimulatedThreads.EVENT_LOOPS; loop++) {
        changes.put("ritsem.event-loop-" + loop + ".throughput", MESSAGES_PER_TURN);
      }
      return ConfigFactory.parseMap(changes).withFallback(usual);
    }

    @Override
    Executor eventLoop(EventLoop loop, Executor queue) {
      return new BusyLoop(loop, queue, cluster().random(), reached);
    }

    @Override
    Executor blockingPool(Machine machine, Executor pool) {
      return new SlowTurns(
          cluster(), machine, pool, () -> machine.scheduler().nowMs() < slowUntilMs, reached);
    }

    @Override
    ReplicaHost replicaHost() {
      return ReplicaHost.spawned(/* wakingMax= */ 1);
    }

    @Override
    List<SimulatedProducer> moreProducers(
        Cluster formed, Supplier<Client> clients, LongSupplier producerIds) {
      Client client = clients.get();
      List<SimulatedProducer> more = new ArrayList<>();
      if (client.partition().partition() == 0) {
        more.add(new HeavyReader(client, formed.observer()));
        for (int i = 0; i < CROWD && formed.scenario().groups(); i++) {
          String id = "crowd-" + producerIds.getAsLong();
          more.add(
              CommittingProducer.inCrowd(
                  clients.get(), id, i < 2 ? OFFSET_COPIES : 1, formed.observer()));
        }
      }
      return more;
    }

    /** Each client is a user, and three users share the searches. */
    @Override
    String received(int address, ApiMessage request) {
      return "User:"
          + (request instanceof ListOffsetsRequestData ? cluster().random().nextInt(3) : address);
    }

    /** Transactions share a request only if they have waited, or markers if they are retried. */
    @Override
    CompletionStage<ApiMessage> sent(
        BrokerProcess from, BrokerId to, ApiMessage request, CompletionStage<ApiMessage> response) {
      if (request instanceof AddPartitionsToTxnRequestData adding
          && adding.transactions().size() > 1) {
        reached.add(Wait.VERIFICATION);
      }
      if (request instanceof WriteTxnMarkersRequestData ending) {
        MarkerRequests requests =
            markers.computeIfAbsent(new MarkerRoute(from, to), first -> new MarkerRequests());
        if (requests.wereAtLimit && ending.markers().size() > 1) {
          reached.add(Wait.MARKER);
        }
        requests.wereAtLimit = ++requests.inFlight == REQUESTS_IN_FLIGHT_MAX;
        CompletableFuture<Void> late = new CompletableFuture<>();
        Machine machine = from.machine();
        long nowMs = machine.scheduler().nowMs();
        machine.afterMs(
            nowMs < slowUntilMs ? MARKER_PERIOD_MS - nowMs % MARKER_PERIOD_MS : 0,
            () -> late.complete(null));
        return late.thenCompose(due -> response)
            .whenComplete((answer, failure) -> requests.inFlight--);
      }
      return response;
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHoldAndEachKindOfWorkWaitsForItsTurn() {
    Coverage.runUntilAllAreReached(getClass(), Wait.class, this::run);
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    Seeds.forEach(getClass(), 50, this::run);
  }

  private Set<Wait> run(long seed) {
    Contention contention = new Contention();
    new Simulation(seed, contention, Simulation.invariants()).run();
    return contention.reached;
  }
}
