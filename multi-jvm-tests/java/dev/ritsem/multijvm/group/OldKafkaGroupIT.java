package dev.ritsem.multijvm.group;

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
 * Runs the consumer of kafka-clients 2.8 against a node. The program is {@code
 * multi-jvm-tests/external/OldKafkaGroup.java}; it prints a line for each passed check.
 */
@Tag("pre-merge")
class OldKafkaGroupIT {
  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void anOldClientJoinsCommitsTakesOverAndAdministrates(@TempDir Path directory) {
    RealNode node = nodes.start(directory, MemberKind.quickGroups());

    Verdict verdict =
        ExternalProgram.of("kafka-clients-2.8")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/OldKafkaGroup.java"),
                node.bootstrap())
            .mustSucceed();

    assertThat(verdict.out().lines())
        .containsExactly(
            "client 2.8.2",
            "old-eager shared by two",
            "old-eager described",
            "old-eager taken over at the commit",
            "old-eager listed with its offsets",
            "old-eager altered and deleted",
            "old-cooperative shared by two",
            "old-cooperative described",
            "old-cooperative taken over at the commit",
            "old-cooperative listed with its offsets",
            "old-cooperative altered and deleted");
  }
}
