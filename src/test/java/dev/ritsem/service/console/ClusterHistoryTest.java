package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterHistoryTest {
  @Test
  void onlyThreeNodesOfALargeClusterTakeSamples() {
    List<BrokerId> running = IntStream.rangeClosed(2, 300).mapToObj(BrokerId::new).toList();

    assertThat(running.stream().filter(node -> ClusterHistory.isKeptBy(node, running)))
        .extracting(BrokerId::value)
        .containsExactly(2, 3, 4);
  }
}
