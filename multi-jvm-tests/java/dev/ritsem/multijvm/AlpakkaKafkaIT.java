package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Alpakka Kafka, another streams API for Kafka, against a node. The program is {@code
 * multi-jvm-tests/external/AlpakkaKafka.java}; it prints a line for each passed check.
 */
@Tag("pre-merge")
class AlpakkaKafkaIT {
  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void alpakkaProducesSharesReadsByPartitionAndCopiesOnce(@TempDir Path directory) {
    RealNode node =
        nodes.start(
            directory, NodeOptions.defaults().with("group.initial.rebalance.delay.ms", "0"));

    Verdict verdict =
        ExternalProgram.of("alpakka-kafka-4.0.2")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/AlpakkaKafka.java"),
                node.bootstrap())
            .mustSucceed();

    assertThat(verdict.out().lines())
        .containsExactly(
            "Akka 2.8.5, client 3.3.2",
            "produced, each result with its offset",
            "a group shared by two streams, committed to the end",
            "a source for each partition, each in order",
            "copied once, though the copier failed in the middle");
  }
}
