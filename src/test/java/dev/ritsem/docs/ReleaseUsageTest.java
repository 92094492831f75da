package dev.ritsem.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReleaseUsageTest {
  @Test
  @Timeout(60)
  void theReleaseScriptShowsItsUsageWithoutArguments() throws Exception {
    Path script = Path.of(System.getProperty("ritsem.home", "."), "scripts/release");

    Process release = new ProcessBuilder(script.toString()).start();

    assertThat(new String(release.getErrorStream().readAllBytes(), UTF_8))
        .contains("Usage: scripts/release --repository URL");
    assertThat(release.waitFor()).isEqualTo(2);
  }
}
