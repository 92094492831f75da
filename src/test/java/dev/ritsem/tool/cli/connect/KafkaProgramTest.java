package dev.ritsem.tool.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaProgramTest {
  @Test
  void aUsersSettingsFileIsNotOverwritten(@TempDir Path home) throws IOException {
    Path own = Files.writeString(home.resolve("worker.properties"), "# mine");
    KafkaProgram program = new KafkaProgram(new ConnectDirectory(home), "worker", "Main", "");

    assertThatThrownBy(() -> program.start(Map.of())).hasMessageContaining("would be overwritten");
    assertThat(own).hasContent("# mine");
  }
}
