package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.tool.cli.connection.PidFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundStartTest {
  /** On a full disk not even the reason can be written. */
  @Test
  void aNodeThatEndsWithoutAWordIsExplained(@TempDir Path directory) throws Exception {
    Path output = Files.createFile(directory.resolve("ritsem.out"));
    Process ended = new ProcessBuilder("false").start();
    ended.waitFor();

    assertThatThrownBy(() ->
            new BackgroundStart.Begun(ended, directory, output, directory.resolve("ritsem.log"))
                .serving())
        .hasMessageContainingAll(output.toString(), "is the disk full?", "without --daemon");
  }

  @Test
  void aKilledNodeIsNotAwaited(@TempDir Path directory) throws Exception {
    Process killed = new ProcessBuilder("sleep", "600").start();
    Files.write(
        directory.resolve(PidFile.NAME),
        List.of(Long.toString(killed.pid()), "started=" + Instant.EPOCH, "node.id=4"));
    killed.destroyForcibly().waitFor();

    assertThatThrownBy(
            () -> new BackgroundStart.Begun(killed, directory, directory, directory).serving())
        .hasMessageContaining("signal 9 terminated the node");
  }
}
