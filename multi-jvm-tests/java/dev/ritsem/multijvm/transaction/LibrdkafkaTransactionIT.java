package dev.ritsem.multijvm.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with librdkafka through confluent's Python client, where it is installed (Debian:
 * {@code python3-confluent-kafka}); skipped elsewhere.
 */
@Tag("pre-merge")
class LibrdkafkaTransactionIT {
  /** The interpreter of Debian's packages, even if another one is first on the path. */
  private static final String PYTHON = "/usr/bin/python3";

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void thePythonClientConsumesTransformsAndProducesOnce(@TempDir Path directory) {
    assumeTrue(isInstalled(), "confluent's client is not installed");
    RealNode node = nodes.start(directory, TransactionalTopic.watchful());
    TransactionalTopic.create(node, "python-input", 1);
    TransactionalTopic.create(node, "python-output", 1);

    assertThat(
            ExternalProgram.command(
                    "",
                    PYTHON,
                    Checkout.root()
                        .resolve("multi-jvm-tests/external/confluent_transactions.py")
                        .toString(),
                    node.bootstrap(),
                    "python-input",
                    "python-output")
                .mustSucceed()
                .out()
                .lines())
        .containsExactly("committed", "processed once", "fenced");
  }

  private static boolean isInstalled() {
    try {
      return ExternalProgram.command("", PYTHON, "-c", "import confluent_kafka").exitCode() == 0;
    } catch (UncheckedIOException notThere) {
      return false;
    }
  }
}
