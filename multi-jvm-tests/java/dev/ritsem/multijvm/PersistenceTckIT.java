package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.RitsemCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs Akka's TCK for journals and snapshot stores in its own process, with the client from the
 * jar.
 */
@Tag("nightly")
class PersistenceTckIT {
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theJournalAndTheSnapshotStorePass(int nodes) {
    try (RitsemCluster cluster = RitsemCluster.start(ClusterPlan.of(nodes))) {
      Verdict verdict =
          ExternalProgram.of("akka-persistence-tck")
              .with(Checkout.root().resolve("target/ritsem.jar"), List.of())
              .with(Checkout.root().resolve("target/lib/*"), List.of())
              .runSource(
                  Checkout.root().resolve("multi-jvm-tests/external/PersistenceTck.java"),
                  cluster.bootstrapServers())
              .mustSucceed();

      assertThat(verdict.out().lines().filter(line -> line.startsWith("Tests: ")))
          .as("%s", verdict)
          .containsExactly(
              "Tests: succeeded 16, failed 0, canceled 0, ignored 0, pending 0",
              "Tests: succeeded 13, failed 0, canceled 0, ignored 0, pending 0");
    }
  }
}
