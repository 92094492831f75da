package dev.ritsem.service.rest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.testing.ManualClock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that wait for a thread, and so never reach a consumer. */
class LocalConsumersTest {
  private final MemoryBudget memory = new MemoryBudget(1_000_000);
  private final List<Runnable> threads = new ArrayList<>();

  @SuppressWarnings("NullAway")
  private final LocalConsumers consumers =
      new LocalConsumers(
          null,
          new HttpConsumers.Parts(
              null, memory, new ManualClock(0), null, new UserThreads(threads::add, 2, () -> 0)));

  private CompletableFuture<Reply> commit(String user, String body) {
    return consumers
        .answer(
            new ConsumerCall(ConsumerOperation.COMMIT, "group", "one", "", 0, body),
            new RequestAccess(new SomeRequest(user), null),
            new CompletableFuture<>())
        .toCompletableFuture();
  }

  @Test
  void aUserLeavesAThreadToTheOthers() {
    assertThat(List.of(commit("ada", ""), commit("ada", ""))).noneMatch(CompletableFuture::isDone);
    assertThat(threads).hasSize(1);
    assertThat(commit("bob", "")).isNotDone();
    assertThat(threads).hasSize(2);
  }

  @Test
  void allTextsOfAForwardedRequestAreCharged() {
    String text = "x".repeat(100_000);
    ConsumerCall call = new ConsumerCall(ConsumerOperation.READ, text, text, text, 0, "");
    RequestAccess ada = new RequestAccess(new SomeRequest("ada"), null);

    assertThat(consumers.answerForwarded(call, ada, new CompletableFuture<>())).isNotDone();

    assertThat(memory.used()).isGreaterThan(600_000);
    assertThat(consumers.answerForwarded(call, ada, new CompletableFuture<>()))
        .isCompletedWithValueMatching(reply -> reply.status() == 429);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCallDoesNotKeepTheRequestThatItCameWith(boolean isForwarded) {
    ConsumerCall call = new ConsumerCall(ConsumerOperation.SUBSCRIBE, "group", "one", "", 0, "{}");
    List<RequestAccess> ada =
        new ArrayList<>(List.of(new RequestAccess(new SomeRequest("ada"), null)));
    WeakReference<Object> request = new WeakReference<>(ada.get(0).request());
    CompletionStage<Reply> waiting =
        isForwarded
            ? consumers.answerForwarded(call, ada.remove(0), new CompletableFuture<>())
            : consumers.answer(call, ada.remove(0), new CompletableFuture<>());

    System.gc();

    assertThat(request.get()).isNull();
    assertThat(waiting).isNotDone();
  }

  @Test
  void bodiesThatWaitAreCharged() {
    assertThat(commit("ada", " ".repeat(300_000))).isNotDone();

    assertThat(commit("ada", "{}")).isCompletedWithValueMatching(reply -> reply.status() == 429);
    assertThat(commit("ada", "")).isNotDone();
    assertThat(commit("bob", "{}")).isNotDone();
  }
}
