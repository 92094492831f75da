package dev.ritsem.client.internal.task;

import static org.awaitility.Awaitility.await;

import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.ClientThreads;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.ApplicationTopics;
import dev.ritsem.client.internal.state.BatchResult;
import dev.ritsem.client.internal.state.ProcessedBatch;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.client.internal.store.HeapStore;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.client.internal.transport.Transport;
import dev.ritsem.client.state.TaskStatus;
import dev.ritsem.testkit.RitsemCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchRequestData;

/**
 * A {@link TaskCore} that talks to a real node on the test's thread, in simulated time. Its graph
 * counts records, and has one timer, like a window of the first segment that waits for idle time.
 */
final class SteppedTask implements AutoCloseable {
  static final long TIMER_MS = 15_000;

  private final TaskCore core;
  private final Transport transport;
  private final GroupMemberIdentity member;
  private final Queue<Runnable> results = new ArrayDeque<>();
  private Predicate<OutgoingRequest> lost = request -> false;
  private long nowMs = 1_000_000;
  private int records;
  private boolean timerFired;

  SteppedTask(RitsemCluster cluster, ApplicationTopics topics) {
    // Simulated minutes can pass while the node loads a coordinator.
    ClientConfig config =
        ClientConfig.of(
            StateKeys.ALL,
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "max.block.ms", "86400000"));
    transport = config.open(ClientThreads.of(cluster.system().classicSystem()));
    member = new GroupMemberIdentity(topics.applicationId(), -1, "", Optional.empty());
    core =
        new TaskCore(
            new CoreFactory(config, topics, transport.bootstrap(), new SplittableRandom(1)),
            0,
            new HeapStore(),
            this::process,
            nowMs);
  }

  private void process(TaskBatch batch, Consumer<ProcessedBatch> done) {
    records += batch.cut().records().size();
    timerFired |= batch.cut().ends().get(0).progressMs() >= TIMER_MS;
    results.add(() ->
        done.accept(
            new ProcessedBatch(
                batch,
                new BatchResult(
                    List.of(),
                    new StoreChanges(),
                    timerFired ? Map.of() : Map.of(0, TIMER_MS),
                    Map.of()))));
  }

  int records() {
    return records;
  }

  boolean timerFired() {
    return timerFired;
  }

  boolean isStandby() {
    return core.status().phase() == TaskStatus.Phase.STANDBY;
  }

  void takeOver() {
    core.onHeartbeat(member, true, nowMs);
    runUntil(() -> core.status().phase() == TaskStatus.Phase.RUNNING);
  }

  void awaitCommit() {
    long before = core.status().changelogOffset();
    runUntil(() -> core.status().changelogOffset() > before);
  }

  void handOver() {
    core.revoke();
    runUntil(this::isStandby);
  }

  void lose(Predicate<OutgoingRequest> requests) {
    lost = requests;
  }

  void pause(long durationMs) {
    nowMs += durationMs;
  }

  void run(long durationMs) {
    long untilMs = nowMs + durationMs;
    while (nowMs < untilMs) {
      step();
    }
  }

  void runUntil(BooleanSupplier condition) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofSeconds(20))
        .until(() -> {
          step();
          return condition.getAsBoolean();
        });
  }

  /** Each round of requests takes as long as a fetch without records. */
  private void step() {
    List<OutgoingRequest> requests = new ArrayList<>();
    core.poll(nowMs, requests::add);
    nowMs += CoreFactory.FETCH_WAIT_MS;
    requests.forEach(this::exchange);
    while (!results.isEmpty()) {
      results.remove().run();
    }
  }

  private void exchange(OutgoingRequest request) {
    if (lost.test(request)) {
      core.onFailure(request, new DisconnectException("The test dropped this request"), nowMs);
      return;
    }
    if (request.body() instanceof FetchRequestData fetch) {
      // One batch per response makes a backlog last.
      fetch.setMaxWaitMs(0).setMaxBytes(1);
    }
    core.onResponse(
        request,
        transport
            .send(
                request.broker(),
                request.purpose(),
                request.api(),
                request.body(),
                request.highestVersion())
            .toCompletableFuture()
            .join(),
        nowMs);
  }

  @Override
  public void close() {
    transport.close().toCompletableFuture().join();
  }
}
