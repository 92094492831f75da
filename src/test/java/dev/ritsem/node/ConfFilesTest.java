package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.base.config.SettingsReference;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files in conf/ match the declared settings. */
class ConfFilesTest {
  private static final Path CONF = Path.of(System.getProperty("ritsem.home", "."), "conf");
  private static final Pattern DEFAULT_LINE = Pattern.compile("(?m)^#([a-z][a-z0-9.]*) = (.+)$");

  private final SettingsCatalogue catalogue = NodeSettings.catalogue();

  @TempDir Path directory;

  @Test
  void theReferenceFileIsTheNodeSettings() throws IOException {
    assertThat(Files.readString(CONF.resolve("ritsem.conf")))
        .as("conf/ritsem.conf; generate it with: scripts/ritsem settings > conf/ritsem.conf")
        .isEqualTo(SettingsReference.render(catalogue));
  }

  @Test
  void everyDefaultInTheReferenceFileIsAcceptedAndTheDefault() throws IOException {
    String text = Files.readString(CONF.resolve("ritsem.conf"));
    Path active = directory.resolve("active.conf");
    Files.writeString(active, DEFAULT_LINE.matcher(text).replaceAll("$1 = $2"));

    SettingsLoader.Loaded loaded = new SettingsLoader(catalogue).file(active).load();

    List<Setting<?>> withDefault =
        catalogue.settings().stream().filter(setting -> setting.defaultValue() != null).toList();
    assertThat(withDefault)
        .isNotEmpty()
        .allSatisfy(setting ->
            assertThat(loaded.settings().get(setting)).isEqualTo(setting.defaultValue()));
    assertThat(DEFAULT_LINE.matcher(text).results().count()).isEqualTo(withDefault.size());
  }

  @Test
  void everySettingIsExplainedInASentence() {
    assertThat(catalogue.settings())
        .allSatisfy(
            setting -> assertThat(setting.documentation()).as(setting.name()).endsWith("."));
  }

  @Test
  void everyFileInConfCanBeStartedWith() throws IOException {
    try (Stream<Path> files = Files.list(CONF)) {
      assertThat(files.filter(Files::isRegularFile).toList())
          .isNotEmpty()
          .allSatisfy(file ->
              assertThatCode(() -> new SettingsLoader(catalogue).file(file).load())
                  .doesNotThrowAnyException());
    }
  }

  /** An unlisted key would be taken for a misspelt one. */
  @Test
  void everyBrokerKeyOfKafkaIsSupportedRefusedOrIgnoredForAReason() throws Exception {
    List<String> keys =
        Stream.concat(
                lines("kafka-4.4.0-broker-defaults.properties"),
                lines("kafka-4.4.0-broker-keys-without-default.txt"))
            .map(line -> line.split("=", 2)[0])
            .toList();

    assertThat(keys).hasSize(379).allSatisfy(this::isKnown);
  }

  private void isKnown(String key) {
    SettingsLoader loader = new SettingsLoader(catalogue).assignment(key + "=");
    try {
      assertThat(loader.load().warnings()).as(key).isEmpty();
    } catch (SettingsException e) {
      assertThat(e).hasMessageNotContaining("Unknown");
    }
  }

  private Stream<String> lines(String resource) throws Exception {
    return Files.readAllLines(Path.of(getClass().getResource(resource).toURI())).stream()
        .filter(line -> !line.startsWith("#"));
  }

  @Test
  void everyBrokerKeyOfKafkaIsAcceptedWithItsDefault() throws Exception {
    Path file = Path.of(getClass().getResource("kafka-4.4.0-broker-defaults.properties").toURI());

    SettingsLoader.Loaded loaded = new SettingsLoader(catalogue).file(file).load();

    assertThat(NodeIdentity.nodeId(loaded.settings()).value()).isEqualTo(1);
    assertThat(loaded.notes()).singleElement().asString().startsWith("Ignored settings: ");
    assertThat(loaded.warnings()).isEmpty();
  }
}
