package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.tool.cli.connection.PidFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRecordTest {
  @TempDir Path data;

  private final NodeRecord record = new NodeRecord(null);

  @Test
  void aNodeIsFoundFromWhenItHasItsDirectories() {
    record.locked(new BrokerId(1), List.of(data));

    PidFile.Entry starting = PidFile.read(data).orElseThrow();
    assertThat(starting.nodeId()).isEqualTo(1);
    assertThat(starting.process()).isPresent();
    assertThat(starting.serves()).isFalse();
    assertThat(starting.address()).isEmpty();
    assertThat(starting.waitingFor()).isEmpty();

    record.waitingFor(List.of(new BrokerId(2), new BrokerId(3)));
    assertThat(PidFile.read(data).orElseThrow().waitingFor()).isEqualTo("nodes 2, 3");

    record.waitingFor(List.of());
    assertThat(PidFile.read(data).orElseThrow().waitingFor()).isEmpty();

    record.remove();
    record.waitingFor(List.of(new BrokerId(2)));
    assertThat(PidFile.read(data)).as("nothing is written after the end").isEmpty();
  }

  @Test
  void aNodeWithoutLocksKeepsThePidFileOfTheOtherNode() {
    PidFile.write(data, 7, "cluster", List.of("PLAINTEXT://localhost:9092"), "", null);

    record.waitingFor(List.of(new BrokerId(2)));
    record.remove();

    assertThat(PidFile.read(data)).map(PidFile.Entry::nodeId).contains(7);
  }
}
