package dev.ritsem.broker.log.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.manifest.StoredTopicId.Checksum;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartitionMetadataFileTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(1, 2), "orders", 0);
  private static final Path DIRECTORY = Path.of("/data/orders-0");
  private static final Path FILE = DIRECTORY.resolve("partition.metadata");
  private static final String KAFKAS = "version: 0\ntopic_id: " + ID.topicId();

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void aCrashWhileKafkasFileGetsItsChecksumKeepsTheTopicId() throws IOException {
    Random random = Seeds.random(1);
    Set<Checksum> seen = EnumSet.noneOf(Checksum.class);
    for (int run = 0; run < 200; run++) {
      disk.put(FILE, KAFKAS.getBytes(StandardCharsets.UTF_8));
      PartitionMetadataFile.ensure(disk, DIRECTORY, ID);
      assertThat(PartitionMetadataFile.read(disk, DIRECTORY))
          .contains(new StoredTopicId(ID.topicId(), Checksum.CONFIRMED));
      String complete = text();

      disk.crash(random);

      Checksum left =
          text().lines().count() == 2
              ? Checksum.NONE
              : text().equals(complete) ? Checksum.CONFIRMED : Checksum.INCOMPLETE;
      seen.add(left);
      assertThat(PartitionMetadataFile.read(disk, DIRECTORY))
          .contains(new StoredTopicId(ID.topicId(), left));
      PartitionMetadataFile.ensure(disk, DIRECTORY, ID);
      assertThat(text()).isEqualTo(complete);
    }
    assertThat(seen).containsExactlyInAnyOrder(Checksum.values());
  }

  private String text() throws IOException {
    return AtomicFile.readText(disk, FILE);
  }
}
