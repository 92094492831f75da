package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs plugins from a small repository that the user's settings.xml names as a mirror. */
class ConnectDirectoryTest {
  @TempDir private Path temporary;
  private Path home = Path.of("");
  private ConnectDirectory directory = new ConnectDirectory(Path.of(""));

  @BeforeEach
  void publish() throws IOException {
    home = Files.createDirectory(temporary.resolve("home"));
    Files.writeString(
        Files.createDirectory(home.resolve(".m2")).resolve("settings.xml"),
        """
        <settings><mirrors><mirror>
          <id>company</id><mirrorOf>*</mirrorOf><url>%s</url>
        </mirror></mirrors></settings>
        """
            .formatted(temporary.resolve("repository").toUri()));
    directory = new ConnectDirectory(Files.createDirectory(temporary.resolve("connect")));
    publish("org.example", "driver", "1", "");
    publish("org.apache.kafka", "connect-api", ConnectDirectory.VERSION, "");
    publish("org.example", "connector", "1", dependency("org.example", "driver", "1"));
    publish(
        "org.example",
        "connector",
        "2",
        dependency("org.example", "driver", "1")
            + dependency("org.apache.kafka", "connect-api", ConnectDirectory.VERSION));
  }

  @Test
  void aPluginHasWhatItNeedsButNotWhatTheWorkerBrings() throws IOException {
    assertThat(install("org.example:connector:2")).isEqualTo("connector-2");

    assertThat(jars("connector")).containsExactly("connector-2.jar", "driver-1.jar");
  }

  @Test
  void anotherVersionReplacesTheInstalledOne() throws IOException {
    install("org.example:connector:2");

    install("org.example:connector:1");

    assertThat(jars("connector")).containsExactly("connector-1.jar", "driver-1.jar");
    assertThat(names(directory.root())).containsExactly("plugins");
  }

  @Test
  void aDamagedFileIsNotInstalled() throws IOException {
    Files.writeString(
        temporary.resolve("repository/org/example/driver/1/driver-1.jar"), "something else");

    assertThatThrownBy(() -> install("org.example:connector:2"))
        .isInstanceOf(LibraryException.class)
        .hasMessageContaining("driver")
        .hasMessageContaining("hecksum");
    assertThat(directory.installed()).isEmpty();
  }

  @Test
  void aMissingPluginIsNamedWithTheRepository() {
    assertThatThrownBy(() -> install("org.example:conector:2"))
        .isInstanceOf(LibraryException.class)
        .hasMessageContaining("org.example:conector")
        .hasMessageContaining(temporary.resolve("repository").toString());
    assertThatThrownBy(() -> install("connector"))
        .isInstanceOf(LibraryException.class)
        .hasMessageContaining("group:artifact:version");
  }

  private String install(String coordinates) throws IOException {
    try (LibraryResolver resolver = new LibraryResolver(home, null, (file, bytes) -> {})) {
      return directory.installPlugin(coordinates, resolver);
    }
  }

  private List<String> jars(String plugin) throws IOException {
    return names(directory.plugins().resolve(plugin));
  }

  private static List<String> names(Path parent) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static String dependency(String group, String artifact, String version) {
    return "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
        .formatted(group, artifact, version);
  }

  private void publish(String group, String artifact, String version, String dependencies)
      throws IOException {
    Path place =
        Files.createDirectories(
            temporary
                .resolve("repository")
                .resolve(group.replace('.', '/'))
                .resolve(artifact)
                .resolve(version));
    String name = artifact + "-" + version;
    write(
        place.resolve(name + ".pom"),
        """
        <project><modelVersion>4.0.0</modelVersion>
          <groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>
          <dependencies>%s</dependencies>
        </project>
        """
            .formatted(group, artifact, version, dependencies));
    write(place.resolve(name + ".jar"), "the jar of " + name);
  }

  private static void write(Path file, String text) throws IOException {
    Files.writeString(file, text);
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
      Files.writeString(
          file.resolveSibling(file.getFileName() + ".sha1"), HexFormat.of().formatHex(hash));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
