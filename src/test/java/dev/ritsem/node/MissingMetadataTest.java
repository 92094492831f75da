package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.StartedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node alone does not begin an empty cluster beside the data that it had. */
@Timeout(120)
class MissingMetadataTest {
  @TempDir Path data;

  @Test
  void theFirstNodeOfAGrownClusterNamesTheSettingsThatItLacks() throws Exception {
    startAndStop("a");
    Path voters = data.resolve("a/quorum-voters");
    String basis = "\ncontroller.quorum.voters=1@one:25521";

    Files.writeString(voters, "1@one:25521,2@two:25521,3@three:25521" + basis);
    assertThatThrownBy(() -> startAndStop("a"))
        .hasMessageContaining(
            "--set ritsem.cluster.address=one:25521 --set controller.quorum.voters=1@one:25521");

    Files.writeString(voters, "1@one:25521" + basis);
    startAndStop("a");
  }

  @Test
  void aNodeAloneStartsOnlyWithItsMetadata() throws Exception {
    startAndStop("a", "b");

    assertThatThrownBy(() -> startAndStop("b", "a"))
        .hasMessageContaining("List " + data.resolve("a") + " first");

    Files.move(data.resolve("a"), data.resolve("not-mounted"));
    assertThatThrownBy(() -> startAndStop("a", "b")).hasMessageContaining("its disk is mounted");
    assertThat(data.resolve("a/meta.properties")).doesNotExist();
    assertThatThrownBy(() -> startAndStop("a", "b")).hasMessageContaining("its disk is mounted");

    startAndStop("not-mounted", "b", "new");
  }

  private void startAndStop(String... directories) {
    String paths =
        String.join(",", Stream.of(directories).map(one -> data.resolve(one).toString()).toList());
    StartedNode.with("log.dirs=" + paths).close();
  }
}
