package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs kafka-clients 2.8, whose requests have the versions of 2021, against a node. The program is
 * {@code multi-jvm-tests/external/OldKafkaClient.java}; it prints a line for each passed check.
 */
@Tag("pre-merge")
class OldKafkaClientIT {
  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void anOldClientProducesConsumesSeeksAndAdministrates(@TempDir Path directory) {
    RealNode node = nodes.start(directory);

    Verdict verdict =
        ExternalProgram.of("kafka-clients-2.8")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/OldKafkaClient.java"),
                node.bootstrap())
            .mustSucceed();

    assertThat(verdict.out().lines())
        .containsExactly(
            "client 2.8.2",
            "created",
            "produced none acks=all",
            "produced gzip acks=all",
            "produced snappy acks=all",
            "produced lz4 acks=all",
            "produced zstd acks=all",
            "produced none acks=1",
            "produced none acks=0",
            "consumed",
            "sought",
            "offsets by time",
            "described",
            "reconfigured",
            "grown",
            "purged",
            "deleted");
  }
}
