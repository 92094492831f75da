package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.node.internal.NodeSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSettingsTest {
  private static final BrokerId ONE = new BrokerId(1);
  private static final BrokerId FOUR = new BrokerId(4);
  private static final String VOTERS = "1@10.0.0.1:25521,2@10.0.0.2:25521,3@[fe80::3]:25521";

  @Test
  void aNodeWithoutOtherVotersIsNotClustered() {
    assertThat(ClusterSettings.clustered(settings(Map.of()), ONE)).isFalse();
    assertThat(ClusterSettings.clustered(voters("1@localhost:9093"), ONE)).isFalse();
    assertThat(ClusterSettings.clustered(voters("2@localhost:9093"), ONE)).isTrue();
    assertThat(
            ClusterSettings.clustered(
                settings(
                    Map.of(
                        "controller.quorum.voters", "1@localhost:9093",
                        "ritsem.cluster.address", "localhost:9093")),
                ONE))
        .isTrue();
  }

  @Test
  void anAddressWithoutVotersIsRefused() {
    assertThatThrownBy(() ->
            ClusterSettings.clustered(
                settings(Map.of("ritsem.cluster.address", "localhost:9093")), ONE))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("controller.quorum.voters");
  }

  @Test
  void aVotersAddressIsThatOfTheList() {
    ClusterSettings cluster = ClusterSettings.of(voters(VOTERS), ONE);
    assertThat(cluster.address()).isEqualTo(new NodeAddress("10.0.0.1", 25_521));
    assertThat(cluster.bindAddress()).isEqualTo(cluster.address());
    assertThat(cluster.voter()).isTrue();
    assertThat(cluster.majority()).isEqualTo(2);
    assertThat(cluster.voters().get(2).address()).hasToString("[fe80::3]:25521");
  }

  @Test
  void aControllerListenerIsWhereANodeListensForTheOthers() {
    Settings settings =
        settings(
            Map.of(
                "process.roles", "broker,controller",
                "listeners", "PLAINTEXT://:9092,CONTROLLER://:9192",
                "controller.listener.names", "CONTROLLER",
                "controller.quorum.voters", "1@localhost:9192,2@localhost:9193"));

    ClusterSettings cluster = ClusterSettings.of(settings, ONE);

    assertThat(cluster.address()).isEqualTo(new NodeAddress("localhost", 9192));
    assertThat(cluster.bindAddress()).isEqualTo(new NodeAddress("0.0.0.0", 9192));
    assertThat(SocketServerSettings.of(settings).listeners())
        .extracting(Listener::name)
        .containsExactly("PLAINTEXT");
  }

  @Test
  void controlMessagesAreProtectedLikeTheControllerListener() {
    Map<String, String> combined =
        Map.of(
            "listeners", "OPEN://:9092,CLOSED://:9094,CONTROLLER://:9192",
            "inter.broker.listener.name", "CLOSED",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", "1@localhost:9192,2@localhost:9193");
    String protocols = "OPEN:PLAINTEXT,CLOSED:SASL_SSL,CONTROLLER:";

    assertThat(
            RemotingTls.of(
                settings(
                    with(combined, "listener.security.protocol.map", protocols + "PLAINTEXT"))))
        .isEmpty();
    for (String protocol : List.of("SASL_SSL", "SASL_PLAINTEXT")) {
      assertThatThrownBy(() ->
              RemotingTls.of(
                  settings(with(combined, "listener.security.protocol.map", protocols + protocol))))
          .as(protocol)
          .isInstanceOf(SettingsException.class)
          .hasMessageContainingAll("CONTROLLER", "ssl.truststore.location");
    }
  }

  @Test
  void aSecondControllerListenerAdmitsPlaintextOnlyOnRequest() {
    Map<String, String> two =
        Map.of(
            "listeners", "SSL://:9092,CONTROLLER://:9192,LOCAL://localhost:9292",
            "listener.security.protocol.map", "SSL:SSL,CONTROLLER:SSL,LOCAL:PLAINTEXT",
            "controller.listener.names", "CONTROLLER,LOCAL");

    assertThat(RemotingTls.protocols(settings(two))).containsOnlyKeys("CONTROLLER");
    assertThat(
            RemotingTls.protocols(
                settings(with(two, "ritsem.inter.broker.accepted.listeners", "LOCAL"))))
        .containsOnlyKeys("CONTROLLER", "LOCAL");
  }

  @Test
  void certificatesOfAdminClientsAreToldFromThoseOfNodes() {
    Map<String, String> controller =
        Map.of(
            "process.roles", "controller",
            "listeners", "CONTROLLER://:9192",
            "listener.security.protocol.map", "CONTROLLER:SASL_SSL",
            "controller.listener.names", "CONTROLLER",
            "listener.name.controller.ssl.client.auth", "requested");

    assertThat(RemotingTls.clientsHoldCertificates(settings(controller))).isTrue();
    Map<String, String> broker =
        with(
            with(with(controller, "process.roles", "broker"), "listeners", "PLAINTEXT://:9092"),
            "listener.security.protocol.map",
            "CONTROLLER:SASL_SSL,PLAINTEXT:PLAINTEXT");
    assertThat(RemotingTls.clientsHoldCertificates(settings(broker))).isTrue();
  }

  /** Kafka's own config/server.properties, which names no voters by number. */
  @Test
  void aBootstrapServerAtItsOwnListenerMakesTheNodeTheOnlyVoter() {
    Map<String, String> combined =
        Map.of(
            "process.roles", "broker,controller",
            "listeners", "PLAINTEXT://:9092,CONTROLLER://:9093",
            "advertised.listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.bootstrap.servers", "localhost:9093");

    assertThat(ClusterSettings.clustered(settings(combined), ONE)).isTrue();
    assertThat(ClusterSettings.of(settings(combined), ONE).voters())
        .containsExactly(new ClusterSettings.VoterAddress(ONE, new NodeAddress("localhost", 9093)));
    assertRefused(
        with(combined, "controller.quorum.bootstrap.servers", "a:9093,b:9093,c:9093"),
        "this node has not discovered their node ids yet",
        "1@a:9093,2@b:9093,3@c:9093");
    assertRefused(
        with(combined, "controller.quorum.bootstrap.servers", ""),
        "the listener CONTROLLER",
        "set controller.quorum.voters");
  }

  @Test
  void processRolesMustMatchTheListOfVoters() {
    assertRefused(Map.of("process.roles", "broker"), "set controller.quorum.voters");
    assertRefused(
        Map.of("process.roles", "broker", "controller.quorum.bootstrap.servers", "localhost:9093"),
        "has not discovered their node ids yet",
        "1@localhost:9093");
    assertRefused(
        Map.of("process.roles", "broker", "controller.quorum.voters", VOTERS),
        "node 1 is listed in controller.quorum.voters");
    assertRefused(
        Map.of("process.roles", "broker,controller", "controller.quorum.voters", "2@10.0.0.2:1"),
        "node 1 is missing from controller.quorum.voters");
  }

  @Test
  void theAddressOfANonVoterFollowsFromItsListener() {
    Map<String, String> broker =
        Map.of(
            "process.roles", "broker",
            "listeners", "PLAINTEXT://10.0.0.4:9092",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", VOTERS);
    assertThat(ClusterSettings.of(settings(broker), FOUR).address())
        .isEqualTo(new NodeAddress("10.0.0.4", 25_521));
    assertThat(
            ClusterSettings.of(
                    settings(
                        Map.of(
                            "listeners", "PLAINTEXT://:60000",
                            "controller.quorum.voters", "1@localhost:9093")),
                    FOUR)
                .address())
        .isEqualTo(new NodeAddress("localhost", 43_571));
  }

  @Test
  void aNodeThatOthersCannotReachNeedsAnAddress() {
    assertThatThrownBy(() -> ClusterSettings.of(voters(VOTERS), FOUR))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("ritsem.cluster.address must be set");
  }

  @Test
  void aVotersNumberAtAnotherAddressIsRefused() {
    Settings settings =
        settings(
            Map.of("controller.quorum.voters", VOTERS, "ritsem.cluster.address", "10.0.0.9:25521"));
    assertThatThrownBy(() -> ClusterSettings.of(settings, ONE))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("lists node 1 at 10.0.0.1:25521");
  }

  @Test
  void anotherVotersAddressIsRefused() {
    Settings settings =
        settings(
            Map.of("controller.quorum.voters", VOTERS, "ritsem.cluster.address", "10.0.0.2:25521"));
    assertThatThrownBy(() -> ClusterSettings.of(settings, FOUR))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("assigns that address to node 2");
  }

  @Test
  void aListThatNamesANodeTwiceIsRefused() {
    assertThatThrownBy(() -> ClusterSettings.of(voters("1@a:1,1@b:1"), ONE))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("twice");
  }

  @Test
  void anInvalidListOfVotersIsRejected() {
    assertThatThrownBy(() -> voters("one"))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("a list of id@host:port");
    assertThatThrownBy(() -> voters("1@host:0")).isInstanceOf(SettingsException.class);
  }

  private static void assertRefused(Map<String, String> values, String... words) {
    assertThatThrownBy(() -> ClusterSettings.clustered(settings(values), ONE))
        .isInstanceOf(SettingsException.class)
        .hasMessageContainingAll(words);
  }

  private static Map<String, String> with(Map<String, String> values, String key, String value) {
    Map<String, String> changed = new HashMap<>(values);
    changed.put(key, value);
    return changed;
  }

  private static Settings voters(String list) {
    return settings(Map.of("controller.quorum.voters", list));
  }

  private static Settings settings(Map<String, String> values) {
    return NodeSettings.of(values);
  }
}
