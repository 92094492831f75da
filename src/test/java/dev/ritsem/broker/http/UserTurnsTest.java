package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class UserTurnsTest {
  private final UserTurns turns = new UserTurns();
  private final List<CompletableFuture<HttpReply>> begun = new ArrayList<>();
  private final HttpRoute read = slow(HttpRoute.get("/topics", "Lists topics."));

  @Test
  void eachUserHasFewReadsAndChangesInWork() {
    HttpRoute change = slow(HttpRoute.change(HttpMethod.DELETE, "/topics", "Deletes topics.", 0));

    assertThat(send(read, "ada", 10)).hasSize(10);
    assertThat(begun).hasSize(2);
    assertThat(send(change, "ada", 10)).hasSize(10);
    assertThat(begun).hasSize(2 + 4);
    assertThat(send(read, "bob", 1)).hasSize(1);
    assertThat(begun).hasSize(2 + 4 + 1);
  }

  @Test
  void aRequestThatHadToWaitBeginsOnTheWorkersOfItsUser() {
    List<Runnable> workers = new ArrayList<>();
    assertThat(send(read, "ada", 2)).hasSize(2);
    UserLimit pending = new UserLimit("requests", 1, 1);
    var _ =
        read.answer()
            .apply(LimitedCalls.of("ada", Map.of(), pending).countedBy(pending, workers::add));

    begun.get(0).completeExceptionally(HttpException.notFound("it"));

    assertThat(begun).hasSize(2);
    workers.get(0).run();
    assertThat(begun).hasSize(3);
  }

  @Test
  void aReadWhoseClientLeavesWhileItWaitsIsSkipped() {
    assertThat(send(read, "ada", 2)).hasSize(2);
    CompletionStage<HttpReply> abandoned = read.answer().apply(ofAClientThatHasLeft());
    assertThat(send(read, "ada", 1)).hasSize(1);

    begun.get(0).completeExceptionally(HttpException.notFound("it"));

    assertThat(abandoned).isCompletedExceptionally();
    assertThat(begun).hasSize(3);
  }

  @Test
  void aReadThatDoesNotWaitIsNotWatched() {
    var _ = read.answer().apply(ofAClientThatHasLeft());

    assertThat(begun).hasSize(1);
  }

  @Test
  void aChangeIsMadeAlthoughItsClientHasLeft() {
    HttpRoute change = slow(HttpRoute.change(HttpMethod.DELETE, "/topics", "Deletes topics.", 0));

    var _ = change.answer().apply(ofAClientThatHasLeft().watched(() -> false));

    assertThat(begun).hasSize(1);
  }

  /** As with a socket, that shows only once the connection is watched. */
  private static HttpCall ofAClientThatHasLeft() {
    return LimitedCalls.of("ada", Map.of(), new UserLimit("requests", 1, 1))
        .watched(
            new CallConnection() {
              private boolean isWatched;

              @Override
              public boolean isOpen() {
                return !isWatched;
              }

              @Override
              public void watch() {
                isWatched = true;
              }
            });
  }

  @Test
  void aRefusalEndsATurn() {
    HttpRoute refusing =
        turns.of(
            HttpRoute.get("/missing", "Finds nothing.")
                .answer(call -> {
                  throw HttpException.notFound("it");
                }));
    assertThat(send(read, "ada", 2)).hasSize(2);
    List<CompletionStage<HttpReply>> waiting = send(refusing, "ada", 3);

    begun.get(0).completeExceptionally(HttpException.notFound("it"));

    assertThat(waiting).allSatisfy(reply -> assertThat(reply).isCompletedExceptionally());
  }

  private HttpRoute slow(HttpRoute.Plan plan) {
    return turns.of(
        plan.answerLater(call -> {
          begun.add(new CompletableFuture<>());
          return begun.getLast();
        }));
  }

  private static List<CompletionStage<HttpReply>> send(HttpRoute path, String user, int times) {
    RequestAccess access = new RequestAccess(new SomeRequest(user), null);
    List<CompletionStage<HttpReply>> replies = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      HttpCall call = new HttpCall(Map.of(), Map.of(), EmptyHttpHeaders.INSTANCE, access, false);
      replies.add(path.answer().apply(call));
    }
    return replies;
  }
}
