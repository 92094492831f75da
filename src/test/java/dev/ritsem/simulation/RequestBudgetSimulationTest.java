package dev.ritsem.simulation;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with clients whose requests wait for a small {@link RequestBudget}, which
 * hostile users fill for a while, on top of all other faults.
 */
@ExtendWith(QuietLogs.class)
class RequestBudgetSimulationTest {
  /** The largest frames of a light, a medium and a heavy user, to which all clients belong. */
  private static final int[] FRAME_BYTES_MAX = {2_000, 60_000, 800_000};

  private static final int SMALL_FRAME_BYTES_MAX = 300;
  private static final int ONE_IN_LARGE = 2;
  private static final int HOSTILE_USERS = 10;
  private static final int SOCKETS_PER_HOSTILE_USER = 6;
  private static final int HOSTILE_FRAME_BYTES_MAX = 400_000;
  private static final long FAULTS_MS = 8_000;

  private enum Mechanism {
    PRODUCE_WAITED,
    MODEST_USER_WAITED_FOR_A_CHECK,
    HOSTILE_SOCKET_CLOSED,
    CLIENT_SOCKET_CLOSED
  }

  private record Link(BrokerProcess process, int address) {}

  /** A request that has just been read. */
  private record Read(SimulatedSocket.Request request, RequestBudget budget, long waitedMs) {}

  private static final class ShortBudgets extends ClusterMutation implements AutoCloseable {
    private final Set<Mechanism> reached = EnumSet.noneOf(Mechanism.class);
    private final Map<BrokerProcess, RequestBudget> budgets = new LinkedHashMap<>();
    private final Map<Link, SimulatedSocket> sockets = new HashMap<>();
    private @Nullable Read unhandled;

    @Override
    long faultsMs() {
      return FAULTS_MS;
    }

    /** The first hostile users get large grants, because they are few at that time. */
    @Override
    void started(BrokerProcess process, Replicas replicas, MemoryBudget memory) {
      Machine machine = process.machine();
      long startMs = process.cluster().random().nextLong(FAULTS_MS / 4);
      for (int i = 0; i < HOSTILE_USERS; i++) {
        String user = "User:hostile-" + i;
        for (int socket = 0; socket < SOCKETS_PER_HOSTILE_USER; socket++) {
          machine.afterMs(startMs + i * RequestBudget.CHECK_MS, () -> attack(process, user));
        }
      }
    }

    private RequestBudget budgetOf(BrokerProcess process) {
      return budgets.computeIfAbsent(
          process, key -> new RequestBudget(process, FRAME_BYTES_MAX.length + HOSTILE_USERS));
    }

    /** Never finishes its frame, and replaces a socket that it loses. */
    private void attack(BrokerProcess process, String user) {
      Machine machine = process.machine();
      long leftMs = FAULTS_MS - machine.scheduler().nowMs();
      if (leftMs <= 0) {
        return;
      }
      RequestBudget budget = budgetOf(process);
      Random random = process.cluster().random();
      SimulatedSocket socket =
          budget.connect(
              user,
              () -> {
                reached.add(Mechanism.HOSTILE_SOCKET_CLOSED);
                machine.afterMs(
                    random.nextLong(RequestBudget.CHECK_MS), () -> attack(process, user));
              });
      socket.sendIncomplete(random.nextInt(2, HOSTILE_FRAME_BYTES_MAX));
      budget.readSoon();
      machine.afterMs(
          leftMs,
          () -> {
            socket.close();
            budget.readSoon();
          });
    }

    @Override
    void arrived(BrokerProcess process, int address, Runnable handle, Runnable hangUp) {
      RequestBudget budget = budgetOf(process);
      int user = address % FRAME_BYTES_MAX.length;
      SimulatedSocket socket =
          sockets.compute(
              new Link(process, address),
              (link, known) ->
                  known != null && known.isOpen()
                      ? known
                      : budget.connect(
                          "User:" + user, () -> reached.add(Mechanism.CLIENT_SOCKET_CLOSED)));
      Random random = process.cluster().random();
      int bytesMax =
          random.nextInt(ONE_IN_LARGE) == 0 ? FRAME_BYTES_MAX[user] : SMALL_FRAME_BYTES_MAX;
      Scheduler scheduler = process.machine().scheduler();
      long arrivedMs = scheduler.nowMs();
      socket.send(
          1 + random.nextInt(bytesMax),
          request -> {
            long waitedMs =
                process.machine().stoodStillUntilMs(1) < arrivedMs
                    ? scheduler.nowMs() - arrivedMs
                    : 0;
            if (waitedMs > RequestBudget.CHECK_MS && budget.isModest(socket.user())) {
              reached.add(Mechanism.MODEST_USER_WAITED_FOR_A_CHECK);
            }
            unhandled = new Read(request, budget, waitedMs);
            handle.run();
            if (unhandled != null) {
              process.fail("has not handled a request");
            }
          },
          hangUp);
      budget.readSoon();
    }

    /** Requests of other brokers come without a socket. */
    @Override
    Consumer<ApiMessage> handling(
        BrokerProcess process,
        Connection connection,
        ApiMessage request,
        Consumer<ApiMessage> respond) {
      Read read = unhandled;
      if (read == null) {
        return respond;
      }
      unhandled = null;
      if (request instanceof ProduceRequestData && read.waitedMs() > RequestBudget.CHECK_MS) {
        reached.add(Mechanism.PRODUCE_WAITED);
      }
      return response -> {
        read.request().answered();
        read.budget().readSoon();
        respond.accept(response);
      };
    }

    @Override
    @Nullable String obstacle(Cluster cluster) {
      return cluster.brokers().stream()
          .filter(broker -> !budgetOf(cluster.process(broker)).isExact())
          .map(broker -> "broker %s holds memory for requests that have ended".formatted(broker))
          .findFirst()
          .orElse(null);
    }

    @Override
    public void close() {
      budgets.values().forEach(RequestBudget::close);
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHoldAndEachMechanismIsReached() {
    Coverage.runUntilAllAreReached(getClass(), Mechanism.class, this::run);
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    Seeds.forEach(getClass(), 50, this::run);
  }

  private Set<Mechanism> run(long seed) {
    try (ShortBudgets budgets = new ShortBudgets()) {
      new Simulation(seed, budgets, Simulation.invariants()).run();
      return budgets.reached;
    }
  }
}
