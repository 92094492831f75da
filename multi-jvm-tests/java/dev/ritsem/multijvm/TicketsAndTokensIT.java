package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.KerberosCenter;
import dev.ritsem.broker.security.SecuredBroker;
import dev.ritsem.broker.security.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with librdkafka and kafka-clients 2.8 over SASL_SSL without a password: with
 * Kerberos tickets, and with the unsecured tokens that librdkafka makes itself. For its tickets
 * librdkafka needs {@code kinit} and the GSSAPI module of libsasl2 (Debian's packages krb5-user and
 * libsasl2-modules-gssapi-mit).
 */
@Tag("nightly")
@Timeout(300)
class TicketsAndTokensIT {
  private static final String LISTENER = "SINGLE";

  @TempDir private static Path directory;
  private static KerberosCenter center;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    center = KerberosCenter.start(directory, "alice");
    TestCertificate server =
        TestCertificate.make(directory, "CN=server", "dns:localhost,ip:127.0.0.1");
    Files.writeString(directory.resolve("ca.pem"), server.certificateText());
    broker =
        SecuredBroker.start(
            directory,
            Map.of(
                "listener.security.protocol.map",
                LISTENER + ":SASL_SSL",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                server.pemFile().toString(),
                "sasl.enabled.mechanisms",
                "GSSAPI,OAUTHBEARER",
                "sasl.kerberos.service.name",
                "kafka",
                "listener.name.single.gssapi.sasl.jaas.config",
                center.login(KerberosCenter.NODE),
                "listener.name.single.oauthbearer.sasl.server.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.internals.unsecured"
                    + ".OAuthBearerUnsecuredValidatorCallbackHandler"),
            LISTENER);
  }

  @AfterAll
  static void stop() throws Exception {
    broker.stop();
    center.stop();
  }

  @Test
  void kcatUsesATicket() throws Exception {
    withTicket().kcatWritesAndReads("kcat-ticket");
  }

  @Test
  void pythonUsesATicket() throws Exception {
    withTicket().pythonWritesAndReads("python-ticket");
  }

  @Test
  void kcatUsesAnUnsecuredToken() {
    librdkafka(
            List.of(),
            List.of(
                "sasl.mechanisms=OAUTHBEARER",
                "enable.sasl.oauthbearer.unsecure.jwt=true",
                "sasl.oauthbearer.config=principal=alice"))
        .kcatWritesAndReads("kcat-token");
  }

  @Test
  void aClientOf2021UsesATicket() throws Exception {
    Verdict verdict =
        ExternalProgram.of("kafka-clients-2.8")
            .runSource(
                Checkout.root().resolve("multi-jvm-tests/external/OldKafkaSecured.java"),
                servers(),
                directory.toString(),
                "GSSAPI=" + center.login("alice"));

    assertThat(verdict.mustSucceed().out().lines()).containsExactly("GSSAPI");
  }

  private static SecuredLibrdkafka withTicket() throws Exception {
    SecuredLibrdkafka.assumeInstalled(
        "sh", "-c", "command -v kinit && ls /usr/lib/*/sasl2/libgssapiv2.so");
    return librdkafka(
        List.of(
            "KRB5_CONFIG=" + center.configuration(), "KRB5CCNAME=" + directory.resolve("tickets")),
        List.of(
            "sasl.mechanisms=GSSAPI",
            "sasl.kerberos.service.name=kafka",
            "sasl.kerberos.principal=alice",
            "sasl.kerberos.keytab=" + center.keys("alice")));
  }

  private static SecuredLibrdkafka librdkafka(List<String> environment, List<String> login) {
    return new SecuredLibrdkafka(servers(), directory.resolve("ca.pem"), environment, login);
  }

  private static String servers() {
    return "localhost:" + broker.port(LISTENER);
  }
}
