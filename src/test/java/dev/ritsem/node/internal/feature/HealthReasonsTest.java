package dev.ritsem.node.internal.feature;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HealthReasonsTest {
  private static final Path ONE = Path.of("/one");
  private static final Path OTHER = Path.of("/other");

  private static List<String> reasons(
      int state, boolean hasLease, boolean isFenced, Set<Path> failed) {
    return HealthFeature.obstacles(
        state, hasLease, isFenced, List.of(ONE, OTHER), failed::contains);
  }

  @Test
  void aNodeThatServesIsReadyAlsoWithoutOneOfItsDisks() {
    assertThat(reasons(HealthFeature.RUNNING, true, false, Set.of())).isEmpty();
    assertThat(reasons(HealthFeature.RUNNING, true, false, Set.of(ONE))).isEmpty();
  }

  @Test
  void everyObstacleIsNamed() {
    assertThat(reasons(HealthFeature.STARTING, true, false, Set.of()))
        .containsExactly("the node is starting");
    assertThat(reasons(HealthFeature.PENDING_CONTROLLED_SHUTDOWN, true, false, Set.of()))
        .containsExactly("the node is stopping and handing over its leaderships to other brokers");
    assertThat(reasons(HealthFeature.RUNNING, false, false, Set.of()))
        .containsExactly("the broker has no lease: it cannot reach a majority of the voters");
    assertThat(reasons(HealthFeature.RUNNING, true, true, Set.of()))
        .containsExactly("the controller has fenced the broker, so it leads no partitions");
    assertThat(reasons(HealthFeature.RUNNING, true, false, Set.of(ONE, OTHER)))
        .containsExactly("all log directories have failed: [/one, /other]");
    assertThat(reasons(HealthFeature.STARTING, false, true, Set.of(ONE, OTHER))).hasSize(4);
  }

  @Test
  void anEventLoopThatStandsStillMakesTheNodeUnhealthy() {
    assertThat(new LoopProbe(task -> {}, 2, 1).failures().join())
        .containsExactly("event loop 2 has been unresponsive for 1 ms");
    assertThat(new LoopProbe(Runnable::run, 2, 60_000).failures().join()).isEmpty();
  }

  @Test
  void probesOfAStalledLoopLeaveOneTaskInItsQueue() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    LoopProbe probe = new LoopProbe(tasks::add, 2, 1);
    for (int i = 0; i < 10; i++) {
      assertThat(probe.failures().join()).isNotEmpty();
    }
    assertThat(tasks).hasSize(1);

    tasks.remove().run();

    assertThat(probe.failures().join()).isNotEmpty();
    assertThat(tasks).as("the loop is tested again").hasSize(1);
  }

  @Test
  void probesThatShareATaskSucceedWithIt() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    LoopProbe probe = new LoopProbe(tasks::add, 2, 60_000);
    List<CompletableFuture<List<String>>> probes = List.of(probe.failures(), probe.failures());

    tasks.remove().run();

    assertThat(probes).allSatisfy(one -> assertThat(one).isCompletedWithValue(List.of()));
  }
}
