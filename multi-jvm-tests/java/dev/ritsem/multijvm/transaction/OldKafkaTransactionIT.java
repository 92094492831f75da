package dev.ritsem.multijvm.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.Verdict;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the transactional producer of kafka-clients 2.8, with the protocol before KIP-890, against a
 * node. The program is {@code multi-jvm-tests/external/OldKafkaTransactions.java}; it prints a line
 * for each passed check.
 */
@Tag("pre-merge")
class OldKafkaTransactionIT {
  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void anOldClientCommitsAbortsProcessesOnceAndIsFenced(@TempDir Path directory) {
    RealNode node = nodes.start(directory, TransactionalTopic.watchful());

    Verdict verdict =
        ExternalProgram.of("kafka-clients-2.8")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/OldKafkaTransactions.java"),
                node.bootstrap())
            .mustSucceed();

    assertThat(verdict.out().lines())
        .containsExactly(
            "client 2.8.2",
            "committed and aborted",
            "an open transaction holds readers back",
            "offsets are committed with the transaction",
            "a zombie is fenced",
            "who takes too long is aborted");
  }
}
