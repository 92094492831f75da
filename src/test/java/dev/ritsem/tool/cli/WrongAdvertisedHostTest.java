package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that responds at its bootstrap address, but advertises a host that does not exist. */
@Tag("pre-merge")
@Timeout(120)
class WrongAdvertisedHostTest {
  @Test
  void healthGivesTheReasonOnceAndNamesTheSetting(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    SettingsLoader settings =
        new SettingsLoader(NodeSettings.catalogue())
            .assignment("listeners=PLAINTEXT://127.0.0.1:" + port)
            .assignment("advertised.listeners=PLAINTEXT://nowhere.invalid:" + port)
            .assignment("log.dirs=" + directory);
    StartedNode node = StartedNode.of(settings.load().settings());
    try (node) {
      ToolRun run = ToolRun.at("127.0.0.1:" + port, "", "health", "--timeout", "2");

      assertThat(run.out()).as(run.err()).contains("Check advertised.listeners");
      assertThat(run.out().lines().filter(line -> line.contains("cannot be resolved")))
          .isNotEmpty()
          .allSatisfy(line -> assertThat(line).containsOnlyOnce("cannot be resolved"));
    }
  }
}
