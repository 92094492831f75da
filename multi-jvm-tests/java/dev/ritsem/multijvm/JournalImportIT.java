package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testkit.RitsemCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/guides/migrate/from-another-journal.md with the JDBC plugin on PostgreSQL. */
@Tag("nightly")
class JournalImportIT {
  @Test
  void entitiesRecoverTheSameFromBothJournals() {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    try (PostgresServer database = PostgresServer.start();
        RitsemCluster cluster = RitsemCluster.start()) {
      Verdict verdict =
          ExternalProgram.of("akka-persistence-jdbc")
              .with(Checkout.root().resolve("target/ritsem.jar"), List.of())
              .with(Checkout.root().resolve("target/lib/*"), List.of())
              .runSource(
                  Checkout.root().resolve("multi-jvm-tests/external/JdbcImport.java"),
                  Integer.toString(database.port()),
                  cluster.bootstrapServers())
              .mustSucceed();

      assertThat(recovered(verdict, "ritsem "))
          .as("%s", verdict)
          .isEqualTo(recovered(verdict, "jdbc "))
          .hasSize(4)
          .contains(
              "whole at 4: [e1, e2, e3, e4]",
              "trimmed at 5: [snapshot, e4, e5]",
              "emptied at 3: []");
    }
  }

  private static List<String> recovered(Verdict verdict, String prefix) {
    return verdict
        .out()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }
}
