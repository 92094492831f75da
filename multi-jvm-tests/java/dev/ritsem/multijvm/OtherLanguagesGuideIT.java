package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs in docs/guides/develop/other-languages.md. */
@Tag("nightly")
@Timeout(900)
class OtherLanguagesGuideIT {
  @RegisterExtension final RealNodes nodes = new RealNodes();
  @TempDir Path directory;

  private String page;
  private RealNode node;

  @BeforeEach
  void createTheTopic() throws IOException {
    page = GuideShell.page("develop/other-languages");
    node = nodes.start(directory, NodeOptions.defaults());
    run(GuideShell.commands(page).getFirst());
  }

  @Test
  void python() throws IOException {
    assertThat(run(SchemaClient.python() + " " + save("python", directory.resolve("greet.py"))))
        .containsExactly("hello from Python");
  }

  @Test
  void nodeJs() throws IOException {
    Path besidePackages = Path.of(SchemaClient.nodeProgram()).resolveSibling("greet.mjs");
    assertThat(run("node " + save("js", besidePackages))).containsExactly("hello from Node.js");
  }

  @Test
  void kcat() {
    assumeTrue(
        ExternalProgram.command("", "sh", "-c", "command -v kcat").exitCode() == 0,
        "kcat is not installed");
    assertThat(GuideShell.commands(page).stream().skip(1).flatMap(command -> run(command).stream()))
        .containsExactly("hello from kcat");
  }

  private Path save(String language, Path file) throws IOException {
    return Files.writeString(
        file,
        Pattern.compile("(?s)```" + language + "\n(.*?)```")
            .matcher(page)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1));
  }

  private List<String> run(String command) {
    return GuideShell.run(directory, "export BROKERS=" + node.bootstrap() + "; " + command)
        .mustSucceed()
        .out()
        .lines()
        .toList();
  }
}
