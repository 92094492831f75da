package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.client.internal.diagnostics.GroupReader.Names;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Callers that share a listing of the groups pay for their own parts. */
class SharedListingTest {
  private final OneBroker broker = new OneBroker();
  private final ClusterMonitor monitor = new ClusterMonitor(broker.reader, new ManualClock(0));
  private final Queue<Runnable> slowTurns = new ArrayDeque<>();
  private final AtomicInteger tested = new AtomicInteger();

  @Test
  void aCallerChoosesInItsOwnTurnAndDelaysNoOther() {
    broker.groups.addAll(List.of("heavy", "light"));

    CompletableFuture<Names> heavy = names(this::countAndWant, slowTurns::add);

    assertThat(names("light"::equals, Runnable::run))
        .isCompletedWithValue(new Names(List.of("light"), List.of()));
    assertThat(tested).hasValue(0);
    slowTurns.remove().run();
    assertThat(heavy.join().known()).containsExactlyInAnyOrder("heavy", "light");
  }

  @Test
  void aCallerThatWaitsForItsTurnKeepsNoOlderListing() {
    broker.groups.add("old");
    CompletableFuture<Names> waiting = names(group -> true, slowTurns::add);
    broker.groups.set(0, "new");
    Names newest = names(group -> true, Runnable::run).join();

    slowTurns.forEach(Runnable::run);

    assertThat(newest.known()).containsExactly("new");
    assertThat(waiting).isCompletedWithValue(newest);
  }

  @Test
  void choosingEndsAtTheFirstNameThatDoesNotFit() {
    int fitting =
        (int) (OperationLimit.LISTED_NAMES.bytes() / GroupReader.bytesOfName("x".repeat(255)));
    String padding = "x".repeat(245);
    IntStream.range(0, fitting + 100)
        .forEach(i -> broker.groups.add((1_000_000_000 + i) + padding));

    Names names = names(this::countAndWant, Runnable::run).join();

    assertThat(tested).hasValue(fitting + 1);
    assertThat(names.known()).isEmpty();
    assertThat(names.missing()).singleElement().asString().contains("too many");
  }

  @Test
  void veryLongIdsCountOnlyForThoseWhoWantThem() {
    IntStream.range(0, 10).forEach(i -> broker.groups.add(i + "x".repeat(30_000)));
    broker.groups.add("light");

    assertThat(names(group -> true, Runnable::run).join().missing())
        .singleElement()
        .asString()
        .contains("very long IDs");
    assertThat(names("light"::equals, Runnable::run))
        .isCompletedWithValue(new Names(List.of("light"), List.of()));
  }

  @Test
  void aBrokerThatFailsIsNamed() {
    broker.groupsError = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

    assertThat(names(group -> true, Runnable::run).join().missing())
        .singleElement()
        .asString()
        .startsWith("node 1");
  }

  private boolean countAndWant(String group) {
    tested.incrementAndGet();
    return !group.isEmpty();
  }

  private CompletableFuture<Names> names(Predicate<String> wanted, Executor turns) {
    return monitor.groupNames(wanted, turns).toCompletableFuture();
  }
}
