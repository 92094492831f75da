package dev.ritsem.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsLoaderTest {
  private static final Setting<Integer> MAX_CONNECTIONS =
      Setting.ofInt("max.connections", 100).atLeast(0).build();
  private static final Setting<Integer> PER_IP =
      Setting.ofInt("max.connections.per.ip", 10).atLeast(0).build();
  private static final Setting<String> PER_IP_OVERRIDES =
      Setting.ofString("max.connections.per.ip.overrides", "").build();
  private static final Setting<List<String>> LISTENERS =
      Setting.ofList("listeners", List.of()).build();
  private static final Setting<Long> RETENTION =
      Setting.ofLong("log.retention.ms").atLeast(-1L).unit("ms").build();

  private static final SettingsCatalogue CATALOGUE =
      new SettingsCatalogue(
          List.of(
              new SettingsCatalogue.Section(
                  "Test",
                  "",
                  List.of(MAX_CONNECTIONS, PER_IP, PER_IP_OVERRIDES, LISTENERS, RETENTION))));

  @TempDir Path directory;

  @Test
  void aHoconFileHasValuesListsAndNestedNames() throws IOException {
    Path file =
        write(
            "node.conf",
            """
            # where clients come in
            listeners = ["PLAINTEXT://:9092", "INSIDE://127.0.0.1:9093"]
            log { retention.ms = 3600000 } // an hour
            """);

    Settings settings = load(file).settings();

    assertThat(settings.get(LISTENERS))
        .containsExactly("PLAINTEXT://:9092", "INSIDE://127.0.0.1:9093");
    assertThat(settings.get(RETENTION)).isEqualTo(3_600_000L);
    assertThat(settings.source(RETENTION)).contains(file + ":3");
    assertThat(settings.isGiven(MAX_CONNECTIONS)).isFalse();
  }

  @Test
  void providersGiveValuesFromOtherFiles() throws IOException {
    Path places = write("places.properties", "rack = east-7\n");
    String reference = "${files:%s:rack}".formatted(places);
    String providers =
        """
        config.providers = files
        config.providers.files.class = org.apache.kafka.common.config.provider.FileConfigProvider
        """;

    SettingsLoader.Loaded loaded =
        NodeSettings.loader()
            .file(write("node.properties", providers + "broker.rack = " + reference))
            .load();

    assertThat(loaded.settings().get(NodeIdentity.BROKER_RACK)).isEqualTo("east-7");
    assertThat(loaded.settings().source(NodeIdentity.BROKER_RACK).orElseThrow())
        .contains("node.properties:3", reference);
    assertThat(loaded.notes()).isEmpty();
    assertThat(loaded.warnings()).isEmpty();

    Path wrong =
        write("wrong.properties", "config.providers = files\nconfig.providers.files.class = Gone");
    assertThatThrownBy(() -> NodeSettings.loader().file(wrong).load())
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("config.providers")
        .hasMessageContaining("Gone");
  }

  @Test
  void aNameThatContinuesAnotherDoesNotHideItInHocon() throws IOException {
    Path file =
        write(
            "node.conf",
            """
            max.connections = 7
            max.connections.per.ip = 3
            max.connections.per.ip.overrides = "10.0.0.1:5"
            """);

    Settings settings = load(file).settings();

    assertThat(settings.get(MAX_CONNECTIONS)).isEqualTo(7);
    assertThat(settings.get(PER_IP)).isEqualTo(3);
    assertThat(settings.get(PER_IP_OVERRIDES)).isEqualTo("10.0.0.1:5");
  }

  @Test
  void aPropertiesFileIsReadAsJavaReadsIt() throws IOException {
    Path file =
        write(
            "node.properties",
            """
            ! Kafka's own format
            listeners = PLAINTEXT://:9092,\\
                        INSIDE://:9093
            max.connections:5
            max.connections.per.ip 4
            max.connections.per.ip.overrides=a\\u0041\\:1
            """);

    Settings settings = load(file).settings();

    assertThat(settings.get(LISTENERS)).containsExactly("PLAINTEXT://:9092", "INSIDE://:9093");
    assertThat(settings.get(MAX_CONNECTIONS)).isEqualTo(5);
    assertThat(settings.get(PER_IP)).isEqualTo(4);
    assertThat(settings.get(PER_IP_OVERRIDES)).isEqualTo("aA:1");
    assertThat(settings.source(PER_IP)).contains(file + ":5");
  }

  @Test
  void theCommandLineOverridesAFile() throws IOException {
    Path file = write("node.properties", "max.connections=5");

    Settings settings =
        new SettingsLoader(CATALOGUE)
            .file(file)
            .assignment("max.connections=6")
            .assignment("listeners=PLAINTEXT://h:1?x=y")
            .load()
            .settings();

    assertThat(settings.get(MAX_CONNECTIONS)).isEqualTo(6);
    assertThat(settings.source(MAX_CONNECTIONS)).contains("command line");
    assertThat(settings.get(LISTENERS)).containsExactly("PLAINTEXT://h:1?x=y");
  }

  @Test
  void everyProblemIsNamedWithKeyValueLineAndTheNearestName() throws IOException {
    Path file =
        write(
            "node.properties",
            """
            log.retension.ms=5
            max.connections=-3
            colour=blue
            """);

    assertThatThrownBy(() -> load(file))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining(
            "Unknown setting log.retension.ms = '5' (%s:1); did you mean log.retention.ms?", file)
        .hasMessageContaining(
            "Invalid value '-3' for max.connections (%s:2): must be at least 0", file)
        .hasMessageNotContaining("colour");
  }

  @Test
  void kafkaKeysWithoutMeaningAreAcceptedWithANoteEach() throws IOException {
    Path file =
        write(
            "server.properties",
            """
            broker.heartbeat.interval.ms=2000
            controller.quorum.election.timeout.ms=1000
            num.io.threads=8
            """);

    SettingsLoader.Loaded loaded = load(file);

    assertThat(loaded.notes())
        .singleElement()
        .asString()
        .startsWith("Ignored settings: broker.heartbeat.interval.ms, controller.quorum.elec")
        .contains("; num.io.threads (");
  }

  @Test
  void aSlipInAHarmlessNameIsAWarningWithTheNearestName() {
    SettingsLoader.Loaded loaded =
        new SettingsLoader(CATALOGUE)
            .assignment("max.conections=5")
            .assignment("confluent.license.topic.replication.factor=1")
            .load();

    assertThat(loaded.warnings())
        .containsExactly(
            "Ignoring unknown setting max.conections = '5' (command line); did you mean"
                + " max.connections?",
            "Ignoring unknown setting confluent.license.topic.replication.factor = '1' (command"
                + " line)");
  }

  /** Each of them once started a node that was not the one its file describes. */
  @Test
  void theBrokersNameOfATopicSettingIsNamedWhereItIsAnother() {
    assertThat(new SettingsLoader(CATALOGUE).assignment("log.segment.ms=5").load().warnings())
        .containsExactly(
            "Ignoring unknown setting log.segment.ms = '5' (command line); did you mean"
                + " log.roll.ms?");
  }

  @ParameterizedTest
  @CsvSource({
    "controller.quorum.voter=1@a:1, controller.quorum.voters",
    "contoller.quorum.voters=1@a:1, controller.quorum.voters",
    "node.idd=4, node.id",
    "brokerid=4, broker.id",
    "log.dris=/srv, log.dirs",
    "lisetners=PLAINTEXT://:1, listeners",
    "min.insync.replica=2, min.insync.replicas",
    "retention.ms=1, log.retention.ms",
    "unclean.leader.election.enabled=false, unclean.leader.election.enable",
    "sll.keystore.location=/key, ssl.keystore.location",
    "ritsem.flush.before.acks=true, ritsem.flush.before.ack",
  })
  void aSlipInACriticalNameStopsTheStart(String assignment, String meant) {
    assertThatThrownBy(
            () -> new SettingsLoader(NodeSettings.catalogue()).assignment(assignment).load())
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("did you mean " + meant + "?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "zookeeper.connect=zk1:2181,zk2:2181",
        "port=9093",
        "remote.log.metadata.manager.class.name=com.example.Metadata",
        "broker.id.generation.enable=true"
      })
  void whatCannotBeHonouredAndDecidesWhoTheNodeIsOrWhoGetsInStopsTheStart(String assignment) {
    assertThatThrownBy(
            () -> new SettingsLoader(NodeSettings.catalogue()).assignment(assignment).load())
        .isInstanceOf(SettingsException.class)
        .hasMessageStartingWith("Unsupported setting ");
  }

  @Test
  void aZooKeeperSettingIsRejectedWithTheListOfVoters() {
    assertThatNoException()
        .isThrownBy(() ->
            new SettingsLoader(NodeSettings.catalogue())
                .assignment("zookeeper.connect=zk1:2181")
                .assignment("controller.quorum.voters=1@a:1")
                .load());
  }

  @Test
  void anUnsupportedSettingThatIsRequestedPreventsTheStart() {
    assertThatThrownBy(
            () -> new SettingsLoader(CATALOGUE).assignment("advertised.host.name=kafka1").load())
        .hasMessageContaining("Unsupported setting advertised.host.name");
    assertThat(new SettingsLoader(CATALOGUE).assignment("advertised.host.name=").load().notes())
        .isEmpty();
  }

  @Test
  void anAuthorizerPlugInMayHaveItsOwnSettings() {
    SettingsLoader.Loaded loaded =
        new SettingsLoader(NodeSettings.catalogue())
            .assignment("authorizer.class.name=org.example.Authorizer")
            .assignment("authorizer.example.url=http://opa")
            .load();

    assertThat(loaded.warnings()).isEmpty();
    assertThat(loaded.settings().originals())
        .containsEntry("authorizer.example.url", "http://opa")
        .containsEntry("authorizer.class.name", "org.example.Authorizer");
  }

  @Test
  void aStorageForKafkaMayHaveItsOwnSettings() {
    SettingsLoader.Loaded loaded =
        new SettingsLoader(NodeSettings.catalogue())
            .assignment("remote.log.storage.manager.class.name=org.example.Storage")
            .assignment("rsm.config.log.dir=/mnt/tier")
            .load();

    assertThat(loaded.warnings()).isEmpty();
    assertThat(loaded.settings().originals()).containsEntry("rsm.config.log.dir", "/mnt/tier");
  }

  @Test
  void secretsStayOutOfMessages() {
    assertThat(new SettingsLoader(CATALOGUE).assignment("my.password=hunter2").load().warnings())
        .containsExactly(
            "The value of my.password is visible to all users of this machine in the process list:"
                + " set it in the settings file instead of on the command line",
            "Ignoring unknown setting my.password = '(hidden)' (command line)");
  }

  @Test
  void theEnvironmentIsNotASource() throws IOException {
    Path file = write("node.conf", "max.connections = ${PATH}");

    assertThatThrownBy(() -> load(file)).hasMessageContaining("PATH");
  }

  @Test
  void brokenHoconIsNamedWithItsLine() throws IOException {
    Path file = write("node.conf", "max.connections = 1\nlisteners = PLAINTEXT://localhost:9092\n");

    assertThatThrownBy(() -> load(file))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("node.conf: 2")
        .hasMessageContaining("double quotes");
  }

  @Test
  void akkasSettingsArePassedOn() throws IOException {
    Path file = write("node.conf", "akka { loglevel = DEBUG, actor.x = [1, 2] }");

    SettingsLoader.Loaded loaded =
        new SettingsLoader(CATALOGUE).file(file).assignment("akka.loglevel=WARNING").load();

    assertThat(loaded.akka().getString("akka.loglevel")).isEqualTo("WARNING");
    assertThat(loaded.akka().getIntList("akka.actor.x")).containsExactly(1, 2);
  }

  @Test
  void anAssignmentNeedsAKeyAndAnEqualsSign() {
    SettingsLoader loader = new SettingsLoader(CATALOGUE);
    assertThatThrownBy(() -> loader.assignment("max.connections"))
        .hasMessageContaining("but got 'max.connections'");
    assertThatThrownBy(() -> loader.assignment("=1")).isInstanceOf(SettingsException.class);
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatThrownBy(() -> load(directory.resolve("absent.conf")))
        .hasMessageContaining("absent.conf");
  }

  @Test
  void everyKeyOfAKafkaFileForACombinedNodeIsAcceptedSomehow() {
    SettingsLoader loader = new SettingsLoader(NodeSettings.catalogue());
    List.of(
            "process.roles=broker,controller",
            "controller.quorum.bootstrap.servers=localhost:9093",
            "controller.listener.names=CONTROLLER",
            "num.io.threads=8",
            "share.coordinator.state.topic.replication.factor=1",
            "share.coordinator.state.topic.min.isr=1",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1")
        .forEach(loader::assignment);

    assertThatNoException().isThrownBy(loader::load);
  }

  private SettingsLoader.Loaded load(Path file) {
    return new SettingsLoader(CATALOGUE).file(file).load();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }
}
