package dev.ritsem.simulation;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.testing.QuietLogs;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.transport.LoopShares;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The cluster simulation with appends and reads that take time, so that users take turns and rest
 * ({@link LoopShares}), on top of all other faults. A request that arrives during its user's rest
 * must wait until the rest ends, and each request must get a response.
 */
@ExtendWith(QuietLogs.class)
class RestingUsersSimulationTest {
  /** Fewer than clients, so that several connections wait for the same rest. */
  private static final int USERS = 3;

  private static final long FAULTS_MS = 8_000;

  /**
   * Why requests have waited. Counts only in a process that lives on, as a restart ends all waits.
   */
  enum Delayed {
    PRODUCE_BY_REST,
    PIPELINED_PRODUCE_BY_REST,
    FETCH_BY_REST,
    BY_TURNS_WITHOUT_REST
  }

  /** Only the requests of one client keep their order among each other. */
  private record UserConnection(
      int address, String listenerName, ScheduledExecutorService eventLoop) implements Connection {
    @Override
    public String account() {
      return userOf(address);
    }
  }

  private record OpenRequest(
      long number, BrokerProcess process, Connection connection, boolean isProduce, long sinceMs) {}

  private static String userOf(int address) {
    return "User:" + (address % USERS);
  }

  private static final class Rests extends ClusterMutation {
    private final Map<BrokerProcess, Set<Delayed>> delays = new LinkedHashMap<>();
    private final Set<OpenRequest> open = new LinkedHashSet<>();
    private long requests;
    private long slowUntilMs;

    Set<Delayed> reached() {
      Set<Delayed> reached = EnumSet.noneOf(Delayed.class);
      delays.keySet().removeIf(process -> !isRunning(process));
      delays.values().forEach(reached::addAll);
      return reached;
    }

    @Override
    long faultsMs() {
      return FAULTS_MS;
    }

    @Override
    void formed(Cluster cluster) {
      slowUntilMs = cluster.scheduler().nowMs() + FAULTS_MS;
    }

    @Override
    Clock frontEndClock(BrokerProcess process) {
      return new SlowUserWork(process, () -> process.machine().scheduler().nowMs() < slowUntilMs);
    }

    @Override
    Connection connection(int address, InProcessConnection shared) {
      return new UserConnection(address, shared.listenerName(), shared.eventLoop());
    }

    @Override
    String received(int address, ApiMessage request) {
      return userOf(address);
    }

    @Override
    Consumer<ApiMessage> handling(
        BrokerProcess process,
        Connection connection,
        ApiMessage request,
        Consumer<ApiMessage> respond) {
      boolean isProduce = request instanceof ProduceRequestData;
      if (!isProduce && !(request instanceof FetchRequestData)) {
        return respond;
      }
      Scheduler scheduler = process.machine().scheduler();
      OpenRequest mine =
          new OpenRequest(++requests, process, connection, isProduce, scheduler.nowMs());
      long restNanos = LoopShares.restNanos(connection.eventLoop(), connection.account());
      long restEndUs = scheduler.nowUs() + TimeUnit.NANOSECONDS.toMicros(restNanos);
      Delayed delayed = delayOf(mine, restNanos > 0);
      open.add(mine);
      return response -> {
        open.remove(mine);
        if (scheduler.nowUs() < restEndUs) {
          process.fail(
              "responds during the rest of %s: %s".formatted(connection.account(), response));
        }
        if (delayed != null) {
          delays.computeIfAbsent(process, first -> EnumSet.noneOf(Delayed.class)).add(delayed);
        }
        respond.accept(response);
      };
    }

    private @Nullable Delayed delayOf(OpenRequest request, boolean rests) {
      Connection connection = request.connection();
      if (!rests) {
        return LoopShares.takesTurns(connection.eventLoop(), connection.account())
            ? Delayed.BY_TURNS_WITHOUT_REST
            : null;
      }
      if (!request.isProduce()) {
        return Delayed.FETCH_BY_REST;
      }
      return open.stream().anyMatch(one -> one.isProduce() && one.connection().equals(connection))
          ? Delayed.PIPELINED_PRODUCE_BY_REST
          : Delayed.PRODUCE_BY_REST;
    }

    /** A client repeats a request that gets no response, which would hide a lost wake-up. */
    @Override
    @Nullable String obstacle(Cluster cluster) {
      return open.stream()
          .filter(one -> one.sinceMs() < slowUntilMs && isRunning(one.process()))
          .findFirst()
          .map(one ->
              "broker %s has not responded to the %s request that %s sent at %s ms"
                  .formatted(
                      one.process().machine().id(),
                      one.isProduce() ? "produce" : "fetch",
                      one.connection().account(),
                      one.sinceMs()))
          .orElse(null);
    }

    private static boolean isRunning(BrokerProcess process) {
      Cluster cluster = process.cluster();
      return cluster.isRunning(process.machine().id())
          && cluster.process(process.machine().id()).equals(process);
    }
  }

  @Test
  @Tag("pre-merge")
  void invariantsHoldWhileUsersRest() {
    Coverage.runUntilAllAreReached(getClass(), Delayed.class, this::run);
  }

  @Test
  @Tag("nightly")
  void invariantsHoldForManySeeds() {
    Seeds.forEach(getClass(), 50, this::run);
  }

  private Set<Delayed> run(long seed) {
    Rests rests = new Rests();
    new Simulation(seed, rests, Simulation.invariants()).run();
    return rests.reached();
  }
}
