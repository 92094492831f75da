package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Admin clients and other nodes share the controller listener (KIP-919). */
@Tag("pre-merge")
@Timeout(180)
class ControllerListenerTest {
  private static final String AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"secret\" user_admin=\"secret\";";

  @TempDir Path directory;

  private final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next());
  private final Map<String, String> common = new HashMap<>();
  private final Map<String, Object> client = new HashMap<>();
  private List<StartedNode> nodes = List.of();

  @AfterEach
  void stop() {
    StartedNode.closeAll(nodes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT"})
  void adminClientsUseThePortAtWhichTheNodesFormTheirCluster(String protocol) throws Exception {
    common.put("super.users", "User:ANONYMOUS;User:admin");
    secure(protocol);
    nodes = StartedNode.together(List.of(settings(1, 2, protocol), settings(2, 2, protocol)));

    try (Admin admin = admin("bootstrap.controllers")) {
      DescribeClusterResult cluster = admin.describeCluster();
      assertThat(cluster.nodes().get())
          .extracting(Node::port)
          .containsExactlyInAnyOrderElementsOf(ports);
      assertThat(admin.describeMetadataQuorum().quorumInfo().get().leaderId())
          .isEqualTo(cluster.controller().get().id());
      assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
          .containsKey("metadata.version");
      assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
    }
  }

  @Test
  void directoriesCanOnlyBeUncordonedThere() throws Exception {
    common.put("super.users", "User:ANONYMOUS");
    nodes = List.of(StartedNode.of(settings(1, 1, "PLAINTEXT")));
    try (Admin controller = admin("bootstrap.controllers");
        Admin broker = Admin.create(Map.of("bootstrap.servers", nodes.get(0).bootstrapServers()))) {
      assertThatThrownBy(() -> cordon(controller, "*"))
          .hasCauseInstanceOf(InvalidConfigurationException.class);

      cordon(broker, "*");
      cordon(controller, "*");
      cordon(controller, "");
    }
  }

  private static void cordon(Admin admin, String directories) throws Exception {
    AlterConfigOp set =
        new AlterConfigOp(
            new ConfigEntry("cordoned.log.dirs", directories), AlterConfigOp.OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(set)))
        .all()
        .get();
  }

  @Test
  void clientsNeedPermissionsAndGetNoBrokerApis() throws Exception {
    nodes = List.of(StartedNode.of(settings(1, 1, "PLAINTEXT")));

    try (Admin anonymous = admin("bootstrap.controllers");
        Admin mistaken = admin("bootstrap.servers")) {
      assertThatThrownBy(() -> anonymous.describeCluster().nodes().get())
          .hasCauseInstanceOf(ClusterAuthorizationException.class);
      assertThatThrownBy(() -> mistaken.listTopics().names().get())
          .hasCauseInstanceOf(UnsupportedVersionException.class);
    }
  }

  @Test
  void silentConnectionsCannotFillTheNode() throws Exception {
    common.put("super.users", "User:ANONYMOUS");
    nodes = List.of(StartedNode.of(settings(1, 1, "PLAINTEXT")));
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), ports.get(0)));
      }

      // Sooner than the time limit for silence.
      silent.get(0).setSoTimeout(5_000);
      assertThat(silent.get(0).getInputStream().read()).isEqualTo(-1);
      try (Admin admin = admin("bootstrap.controllers")) {
        assertThat(admin.describeCluster().nodes().get()).hasSize(1);
      }
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  private void secure(String protocol) throws Exception {
    client.put("security.protocol", protocol);
    if (protocol.equals("PLAINTEXT")) {
      return;
    }
    TestCertificate certificate = TestCertificate.make(directory, "CN=node", "ip:127.0.0.1");
    Map<String, String> trust =
        Map.of(
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.certificates",
            certificate.certificateText());
    common.putAll(trust);
    common.put("ssl.keystore.type", "PEM");
    common.put("ssl.keystore.location", certificate.pemFile().toString());
    common.put("sasl.enabled.mechanisms", "PLAIN");
    common.put("listener.name.controller.plain.sasl.jaas.config", LOGIN);
    client.putAll(trust);
    client.putAll(Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", LOGIN));
  }

  private Admin admin(String bootstrap) {
    Map<String, Object> settings = new HashMap<>(client);
    settings.put(bootstrap, "127.0.0.1:" + ports.get(0));
    return Admin.create(settings);
  }

  private Settings settings(int id, int voters, String protocol) {
    Map<String, String> settings = new HashMap<>(common);
    settings.put("node.id", Integer.toString(id));
    settings.put("process.roles", "broker,controller");
    settings.put("log.dirs", directory.resolve("data-" + id).toString());
    settings.put(
        "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + ports.get(id - 1));
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:" + protocol);
    settings.put(
        "controller.quorum.voters",
        IntStream.rangeClosed(1, voters)
            .mapToObj(voter -> voter + "@127.0.0.1:" + ports.get(voter - 1))
            .collect(Collectors.joining(",")));
    settings.put("authorizer.class.name", AUTHORIZER);
    settings.put("ritsem.http.address", "");
    return NodeSettings.of(settings);
  }
}
