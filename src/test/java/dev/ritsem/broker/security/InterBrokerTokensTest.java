package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers that authenticate at each other by the tokens of an identity provider, without encryption
 * of their records. Control messages have certificates.
 */
@Tag("pre-merge")
@Timeout(180)
class InterBrokerTokensTest {
  private static final long LIMIT_S = 120;

  @Test
  void brokersReplicateWithTokensFromAnHttpServer(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=broker", "ip:127.0.0.1");
    TokenIssuer issuer = new TokenIssuer(directory);
    List<StartedNode> nodes = List.of();
    try (TokenServer server = TokenServer.http(issuer)) {
      Map<String, String> settings = settings(certificate);
      settings.putAll(issuer.nodeSettings());
      settings.put("sasl.oauthbearer.jwks.endpoint.url", server.url("/keys"));
      settings.put("sasl.oauthbearer.token.endpoint.url", server.url("/token"));
      int voter = FreePorts.next();
      settings.put("controller.quorum.voters", "1@127.0.0.1:" + voter);
      List<Settings> each = new ArrayList<>();
      for (int id = 1; id <= 2; id++) {
        settings.put("node.id", "" + id);
        settings.put("log.dirs", directory.resolve("data-" + id).toString());
        settings.put("ritsem.cluster.address", "127.0.0.1:" + (id == 1 ? voter : FreePorts.next()));
        each.add(NodeSettings.of(settings));
      }
      nodes = StartedNode.together(each);

      assertThat(writeToBoth(nodes.get(0).bootstrapServers())).isZero();
      assertThat(server.requests()).contains("/keys", "/token");
    } finally {
      StartedNode.closeAll(nodes);
    }
  }

  private static Map<String, String> settings(TestCertificate certificate) throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put("listeners", "OPEN://127.0.0.1:0,BROKERS://127.0.0.1:0");
    settings.put("listener.security.protocol.map", "OPEN:PLAINTEXT,BROKERS:SASL_PLAINTEXT");
    settings.put("inter.broker.listener.name", "BROKERS");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", certificate.pemFile().toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", certificate.certificateText());
    settings.put("sasl.enabled.mechanisms", "OAUTHBEARER");
    settings.put("sasl.mechanism.inter.broker.protocol", "OAUTHBEARER");
    settings.put("sasl.oauthbearer.client.credentials.client.id", "broker");
    settings.put("sasl.oauthbearer.client.credentials.client.secret", "its secret");
    settings.put(
        "sasl.login.callback.handler.class",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
    settings.put(
        "listener.name.brokers.oauthbearer.sasl.jaas.config",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:broker;User:ANONYMOUS");
    return settings;
  }

  /** The offset of a record that both brokers have. */
  private static long writeToBoth(String servers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "acks", "all"),
                new StringSerializer(),
                new StringSerializer())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("kept", 1, (short) 2).configs(Map.of("min.insync.replicas", "2"))))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
      return producer
          .send(new ProducerRecord<>("kept", "value"))
          .get(LIMIT_S, TimeUnit.SECONDS)
          .offset();
    }
  }
}
