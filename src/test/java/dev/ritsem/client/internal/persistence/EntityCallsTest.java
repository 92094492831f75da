package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import scala.concurrent.Future;

class EntityCallsTest {
  @Test
  void aBoundedNumberOfCallsWaitsForTheSameEntityOnly() {
    EntityCalls calls = new EntityCalls();
    CompletableFuture<Integer> write = new CompletableFuture<>();
    calls.run("a", () -> write);
    List<Future<Integer>> waiting =
        IntStream.range(1, EntityCalls.OPEN_PER_ENTITY_MAX)
            .mapToObj(i -> calls.run("a", () -> completedFuture(i)))
            .toList();

    assertThat(waiting).noneMatch(Future::isCompleted);
    assertThat(calls.run("a", () -> completedFuture(0)).value().get().isFailure()).isTrue();
    assertThat(calls.run("b", () -> completedFuture(0)).value().get().isSuccess()).isTrue();

    write.completeExceptionally(new IllegalStateException("injected"));

    assertThat(waiting).allMatch(call -> call.value().get().isSuccess());
    assertThat(calls.run("a", () -> completedFuture(0)).value().get().isSuccess()).isTrue();
  }
}
