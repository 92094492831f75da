package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.http.EventStream;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.LimitedCalls;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.testing.ManualClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;

class RecordStreamTest {
  private static final String TOPIC = "orders";

  private final MemoryBudget memory = new MemoryBudget(100_000_000);
  private final ManualClock clock = new ManualClock(0);
  private final RecordStream.Searches searches = new RecordStream.Searches(memory);

  /** The fetches in progress, the oldest first. */
  private final Queue<Fetch> fetches = new ArrayDeque<>();

  /** The tasks for the server's threads. */
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  private record Fetch(String user, CompletableFuture<ApiMessage> response) {
    void fail() {
      response.completeExceptionally(new IllegalArgumentException("the fetch has failed"));
    }
  }

  @Test
  void aPageIsChargedUntilItsStepEndsAlsoIfTheClientHasLeft() {
    Client client = beginSearch("ada");
    long page = memory.transients().used();
    assertThat(page).isPositive();

    client.leave();
    assertThat(memory.transients().used()).isGreaterThanOrEqualTo(page);

    fetches.remove().fail();
    assertThat(memory.transients().used()).isZero();
  }

  @Test
  void searchesOfOtherUsersDoNotCancelASearch() {
    Client light = beginSearch("light");

    List<Client> others = beginSearchesOfUsers(120);

    assertThat(light.events).isEmpty();
    assertThat(others).allSatisfy(other -> assertThat(other.events).isEmpty());
    assertThat(fetches).hasSize(32);
  }

  @Test
  void theNinthSearchOfAUserCancelsItsOldest() {
    List<Client> clients = IntStream.range(0, 9).mapToObj(i -> beginSearch("ada")).toList();

    assertThat(clients.get(0).events).singleElement().asString().contains("too many searches");
    assertThat(clients.subList(1, 9)).allSatisfy(other -> assertThat(other.events).isEmpty());
    assertThat(fetches).hasSize(2);
  }

  @Test
  void aLightUserGetsTheNextPlaceAheadOfUsersWithSlowSteps() {
    beginSearchesOfUsers(120);
    for (int i = 0; i < 120; i++) {
      clock.advanceMs(1_000);
      Fetch slow = fetches.remove();
      slow.fail();
      beginSearch(slow.user());
    }

    beginSearch("light");
    // One place for the offsets, and one for the records.
    for (int i = 0; i < 2; i++) {
      fetches.remove().fail();
      runTasks();
    }

    assertThat(fetches).extracting(Fetch::user).contains("light");
  }

  @Test
  void aWaitingSearchIsChargedAndLeavesNothingBehind() {
    List<Client> running = beginSearchesOfUsers(32);
    Client waiting = beginSearch("waiting");
    Client admitted = beginSearch("admitted");
    assertThat(memory.transients().byOwner()).containsKeys("User:waiting", "User:admitted");

    waiting.leave();
    fetches.remove().fail();
    admitted.leave();
    running.forEach(Client::leave);
    while (!fetches.isEmpty()) {
      fetches.remove().fail();
    }

    assertThat(memory.transients().used()).isZero();
    beginSearchesOfUsers(32);
    assertThat(fetches).hasSize(32);
  }

  private List<Client> beginSearchesOfUsers(int count) {
    return IntStream.range(0, count).mapToObj(i -> beginSearch("user" + i)).toList();
  }

  /** A limited number, so that a search that polls cannot hang a test. */
  private void runTasks() {
    for (int left = 1_000; left > 0 && !tasks.isEmpty(); left--) {
      tasks.remove().run();
    }
  }

  private Client beginSearch(String user) {
    HttpReply reply =
        RecordStream.open(
            LimitedCalls.of(user, Map.of("topic", TOPIC), new UserLimit("requests", 10, 10)),
            new RecordBrowser(
                (broker, api, request, version) -> respond(user, request),
                new BrokerId(1),
                Runnable::run,
                clock),
            new Refreshed<>(
                () -> CompletableFuture.completedFuture(state()),
                Duration.ofSeconds(1),
                clock,
                Runnable::run),
            access -> null,
            clock,
            searches);
    Client client = new Client();
    ((HttpReply.Events) reply).begin().accept(client);
    runTasks();
    return client;
  }

  private static ClusterState state() {
    var partition = new ClusterState.Partition(0, 1, List.of(1), List.of(1));
    var topic = new ClusterState.Topic(TOPIC, Uuid.ONE_UUID, false, 1, List.of(partition));
    return new ClusterState(
        "c", 1, new TreeMap<>(), new TreeMap<>(Map.of(TOPIC, topic)), List.of(), List.of());
  }

  /** The partition has one record. */
  private CompletionStage<ApiMessage> respond(String user, ApiMessage request) {
    if (!(request instanceof ListOffsetsRequestData lookup)) {
      Fetch fetch = new Fetch(user, new CompletableFuture<>());
      fetches.add(fetch);
      return fetch.response();
    }
    long timestamp = lookup.topics().get(0).partitions().get(0).timestamp();
    var partition =
        new ListOffsetsPartitionResponse()
            .setOffset(timestamp == ListOffsetsRequest.LATEST_TIMESTAMP ? 1 : 0);
    var topic = new ListOffsetsTopicResponse().setName(TOPIC).setPartitions(List.of(partition));
    return CompletableFuture.completedFuture(
        new ListOffsetsResponseData().setTopics(List.of(topic)));
  }

  private final class Client implements EventStream {
    private final List<String> events = new ArrayList<>();
    private final List<Runnable> onClose = new ArrayList<>();
    private boolean isClosed;

    void leave() {
      isClosed = true;
      onClose.forEach(Runnable::run);
    }

    @Override
    public void send(String name, byte[] json) {
      events.add(new String(json, StandardCharsets.UTF_8));
    }

    @Override
    public void send(byte[] events, Runnable next) {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public boolean isClosed() {
      return isClosed;
    }

    @Override
    public void onClose(Runnable task) {
      onClose.add(task);
    }

    @Override
    public void later(Duration delay, Runnable task) {
      tasks.add(() -> {
        if (!isClosed) {
          task.run();
        }
      });
    }

    @Override
    public void end() {
      leave();
    }
  }
}
