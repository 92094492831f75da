package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.node.internal.NodeSettings;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeCertificatesTest {
  private static final Map<String, String> CONTROLLED =
      Map.of(
          "authorizer.class.name",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users",
          "User:admin;User:node-2",
          "ssl.principal.mapping.rules",
          "RULE:^CN=(.*?),.*$/$1/");

  @Test
  void whereClientsHaveCertificatesOnlyThoseOfNodesJoin() {
    NodeCertificates nodes = nodes(CONTROLLED, true);

    assertThat(nodes.include("CN=node-1,O=Shop")).as("this node's name").isTrue();
    assertThat(nodes.include("CN=node-2,O=Shop")).as("a super user").isTrue();
    assertThat(nodes.include("CN=billing,O=Shop")).isFalse();
    assertThat(nodes.include("CN=node-2")).as("no mapping rule fits").isFalse();
  }

  @Test
  void clientsOfAnyListenerMayHoldCertificates() {
    Settings settings =
        NodeSettings.of(new HashMap<>(Map.of("listener.name.clients.ssl.client.auth", "required")));

    assertThat(NodeCertificates.areRequestedAt(settings, "OTHERS", "SSL")).isFalse();
    assertThat(NodeCertificates.areRequestedAt(settings, "CLIENTS", "SSL")).isTrue();
    assertThat(NodeCertificates.areRequestedAt(settings, "CLIENTS", "SASL_SSL")).isTrue();
    assertThat(NodeCertificates.areRequestedAt(settings, "CLIENTS", "PLAINTEXT")).isFalse();
  }

  @Test
  void otherwiseTheAuthorityIsEnough() {
    assertThat(nodes(CONTROLLED, false).include("CN=node-3,O=Shop")).isTrue();
    assertThat(nodes(Map.of(), true).include("CN=node-3,O=Shop")).isTrue();
  }

  private static NodeCertificates nodes(Map<String, String> settings, boolean identifiesClients) {
    return new NodeCertificates(
        NodeSettings.of(new HashMap<>(settings)), "BROKERS", identifiesClients, "CN=node-1,O=Shop");
  }
}
