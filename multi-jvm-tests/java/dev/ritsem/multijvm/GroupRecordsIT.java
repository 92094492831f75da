package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the file of expected records in the unit tests with the output of the record classes of
 * Apache Kafka's group coordinator.
 */
@Tag("pre-merge")
class GroupRecordsIT {
  private static final Path FILE =
      Path.of(
          "src/test/resources/dev/ritsem/broker/coordinator/group/record/group-records-kafka-4.4.0.txt");

  @Test
  void kafkasClassesWriteTheExpectedFile() throws IOException {
    Verdict verdict =
        ExternalProgram.of("kafka-tools-4.4.0")
            .runSource(Checkout.root().resolve("multi-jvm-tests/external/GroupRecords.java"))
            .mustSucceed();

    assertThat(verdict.out()).isEqualTo(Files.readString(Checkout.root().resolve(FILE)));
  }
}
