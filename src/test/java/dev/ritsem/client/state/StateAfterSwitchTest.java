package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.ClusterMove;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stateful application whose topics a link or a backup moves to another cluster. */
@Tag("pre-merge")
@Timeout(180)
class StateAfterSwitchTest {
  private static final int RECORDS = 300;

  @ParameterizedTest
  @EnumSource
  void everyRecordCountsOnce(ClusterMove move, @TempDir Path directory) {
    try (RitsemCluster old = RitsemCluster.start();
        RitsemCluster next = RitsemCluster.start();
        StateTestApplication before = new StateTestApplication(old, 2);
        StateTestApplication after = before.on(next)) {
      StatefulApplication first = before.start();
      before.send(before.in, ones());
      before.results(RECORDS);
      get(first.shutdown());
      before.send(before.in, ones());

      move.run(old, next, directory);
      after.start();
      after.send(after.in, ones());

      List<String> sums = after.results(3 * RECORDS);
      for (String key : List.of("0", "1", "2")) {
        assertThat(sums)
            .filteredOn(sum -> sum.startsWith(key))
            .isEqualTo(IntStream.rangeClosed(1, RECORDS).mapToObj(sum -> key + "=" + sum).toList());
      }
      after.send("0", 1_000);
      assertThat(after.results(3 * RECORDS + 1).getLast()).isEqualTo("0=" + (1_000 + RECORDS));
    }
  }

  private static List<Keyed<String, Long>> ones() {
    return IntStream.range(0, RECORDS)
        .mapToObj(number -> new Keyed<>(Integer.toString(number % 3), 1L, 1))
        .toList();
  }
}
