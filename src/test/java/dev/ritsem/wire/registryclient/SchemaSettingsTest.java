package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaSettingsTest {
  @Test
  void aNodeRejectsCredentialsInTheRegistryUrl(@TempDir Path directory) {
    assertThatThrownBy(() ->
            StartedNode.with(
                    "log.dirs=" + directory, "schema.registry.url=http://ada:secret@localhost:1")
                .close())
        .hasMessageContaining("schema.registry.basic.auth.user.info");
  }
}
