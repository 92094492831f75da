package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients with Kerberos tickets, from a key distribution center inside this test. */
@Tag("pre-merge")
@Timeout(180)
class KerberosTest {
  private static final long LIMIT_S = 60;

  @TempDir private static Path directory;
  private static KerberosCenter center;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    center = KerberosCenter.start(directory, "alice", "intruder/elsewhere");
    Map<String, String> settings = new HashMap<>();
    settings.put("listener.security.protocol.map", "KERBEROS:SASL_PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "GSSAPI");
    settings.put("sasl.kerberos.service.name", "kafka");
    settings.put("sasl.kerberos.principal.to.local.rules", "RULE:[1:$1@$0](.*@EXAMPLE.COM)s/@.*//");
    settings.put(
        "listener.name.kerberos.gssapi.sasl.jaas.config", center.login(KerberosCenter.NODE));
    settings.put("delegation.token.secret.key", SecuredBroker.TOKEN_SECRET);
    broker = SecuredBroker.start(directory, settings, "KERBEROS");
  }

  @AfterAll
  static void stop() throws Exception {
    broker.stop();
    center.stop();
  }

  @Test
  void aTicketNamesTheClient() throws Exception {
    Map<String, Object> alice = client("alice");

    broker.write(alice, "by-ticket", List.of("first"));

    assertThat(broker.read(alice, "by-ticket", 1)).containsExactly("first");
    try (Admin admin = Admin.create(alice)) {
      assertThat(admin.createDelegationToken().delegationToken().get().tokenInfo().owner())
          .hasToString("User:alice");
    }
  }

  @Test
  void streamsUseTickets() throws Exception {
    ActorSystem system = ActorSystem.create("kerberos");
    try {
      Map<String, String> properties = new HashMap<>();
      client("alice").forEach((name, value) -> properties.put(name, value.toString()));
      properties.remove("auto.offset.reset");
      SendProducer<String, String> producer =
          SendProducer.create(
              ProducerSettings.create(properties, new StringSerializer(), new StringSerializer()),
              system);

      assertThat(get(producer.send(new ProducerRecord<>("streamed", "first"))).offset()).isZero();
      get(producer.closeAsync());
    } finally {
      system.terminate();
      get(system.getWhenTerminated());
    }
  }

  @Test
  void aClientWhosePrincipalMatchesNoRuleIsRejected() throws Exception {
    try (Admin admin = Admin.create(client("intruder/elsewhere"))) {
      assertThatThrownBy(() -> admin.describeCluster().nodes().get())
          .hasCauseInstanceOf(SaslAuthenticationException.class);
    }
  }

  @Test
  void aTokenOver64KbIsNotParsed() throws Exception {
    try (RawClient client = new RawClient(broker.port("KERBEROS"))) {
      client.ask(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("GSSAPI"));
      SaslAuthenticateRequestData token =
          new SaslAuthenticateRequestData().setAuthBytes(new byte[65_537]);

      assertThat(client.ask(ApiKeys.SASL_AUTHENTICATE, 1, token))
          .isInstanceOfSatisfying(
              SaslAuthenticateResponseData.class,
              response -> assertThat(response.errorMessage()).contains("the maximum is 65536"));
    }
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }

  private static Map<String, Object> client(String principal) throws Exception {
    Map<String, Object> settings = broker.client("KERBEROS");
    settings.put("security.protocol", "SASL_PLAINTEXT");
    settings.put("sasl.mechanism", "GSSAPI");
    settings.put("sasl.kerberos.service.name", "kafka");
    settings.put("sasl.jaas.config", center.login(principal));
    return settings;
  }
}
