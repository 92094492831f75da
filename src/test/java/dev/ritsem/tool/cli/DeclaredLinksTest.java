package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Links in the files of plan and apply. */
class DeclaredLinksTest extends LinkedNodes {
  private static final String LINK =
      """
      apiVersion: ritsem.dev/v1
      kind: Link
      metadata: {name: east}
      spec: {from: "%s", %s}
      """;

  @Test
  void aLinkIsCreatedPausedAndExported() throws Exception {
    write(source, "one");
    assertThat(run("apply", "topics: orders", "--yes").out())
        .contains("create link east", "topics: orders");
    Patience.awaitAsserted(() -> assertThat(read(target)).containsExactly("0=one"));
    assertThat(run("plan", "topics: orders").exitCode()).isZero();

    assertThat(run("plan", "topics: other").out()).contains("cannot be changed");
    run("apply", "topics: orders, state: paused", "--yes");

    assertThat(link("status").out()).contains("is paused");
    assertThat(exported()).contains("kind: Link", "state: paused").doesNotContain("KafkaTopic");
  }

  @Test
  @Tag("pre-merge")
  void aPromotedMirrorIsExportedLikeAnyTopic() throws IOException {
    create();
    link("switch", "east");

    assertThat(exported())
        .contains("name: orders")
        .doesNotContain("kind: Link", "ritsem.copied.from");
    assertThat(run("plan", "state: following").out()).contains("link east, which is promoted");
  }

  @Test
  void anInvalidLinkNamesItsLine() throws IOException {
    assertThat(run("plan", "profile: east").err())
        .contains("link.yaml:4", "either bootstrap servers or a profile");
  }

  /** Checks that it has no differences. */
  private String exported() {
    String files = ToolRun.at(target.bootstrapServers(), "", "export").out();
    assertThat(ToolRun.at(target.bootstrapServers(), files, "plan", "-f", "-").exitCode()).isZero();
    return files;
  }

  private ToolRun run(String command, String fields, String... options) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("link.yaml"), LINK.formatted(source.bootstrapServers(), fields));
    return ToolRun.at(
        target.bootstrapServers(),
        "",
        command,
        Stream.concat(Stream.of("-f", file.toString()), Stream.of(options)).toArray(String[]::new));
  }
}
