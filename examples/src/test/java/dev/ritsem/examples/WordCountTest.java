package dev.ritsem.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A test with a node. */
@RitsemTest
@Timeout(120)
class WordCountTest {
  @Test
  void continuesCountingAfterARestart(RitsemCluster cluster) throws Exception {
    cluster.createTopic("lines", 2, 1, Map.of());
    cluster.createTopic("counts", 1, 1, Map.of());
    for (int run = 1; run <= 2; run++) {
      StatefulApplication counter = Run.start(cluster, "word-count", WordCount::topology);
      Run.write(cluster, List.of(new ProducerRecord<>("lines", "To be, or not to be")));
      Run.read(cluster, "counts", 6 * run);

      assertThat(Run.get(counter.state().get(WordCount.WORDS, "to"))).contains(2L * run);
      Run.get(counter.shutdown());
    }
  }
}
