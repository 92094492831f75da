package dev.ritsem.tool.plan;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputRootTest {
  private static final String SECRET = "t0ken";

  @TempDir Path home;
  private Path proposal;

  @BeforeEach
  void writeSecrets() throws IOException {
    proposal = Files.createDirectories(home.resolve("proposal/.git")).resolveSibling("");
    Files.writeString(proposal.resolve(".git/config"), SECRET);
    Files.createSymbolicLink(
        proposal.resolve("link"),
        Files.writeString(
            home.resolve("token"), "kind: " + SECRET + "\napiVersion: kafka.strimzi.io/v1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"../token", "HOME/token", "link", ".git/config", "/dev/zero"})
  void aSchemaIsNotReadFromOutside(String reference) throws IOException {
    Files.writeString(
        proposal.resolve("schema.yaml"),
        """
        apiVersion: schemaregistry.jikkou.io/v1
        kind: SchemaRegistrySubject
        metadata: {name: rides-value}
        spec: {schemaType: AVRO, schema: {$ref: "%s"}}
        """
            .formatted(reference.replace("HOME", home.toString())));

    assertRefused("is not a regular, non-hidden file under");
  }

  @Test
  void aDocumentIsNotReadThroughALinkToTheOutside() throws IOException {
    Files.createSymbolicLink(proposal.resolve("topic.yaml"), home.resolve("token"));

    assertRefused("links to a file outside");
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(
            () -> ClusterFiles.read(List.of(proposal.toString()), InputStream.nullInputStream()))
        .hasMessageContaining(reason)
        .hasMessageNotContaining(SECRET);
  }
}
