package dev.ritsem.broker.security;

import static dev.ritsem.broker.security.TestCertificate.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.CapturedLog;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The errors for keys that cannot be used. */
@Tag("pre-merge")
class ListenerSecurityTest {
  private static final String CERTIFICATE = "-----BEGIN CERTIFICATE";

  @TempDir private static Path directory;
  private static TestCertificate certificate;

  @BeforeAll
  static void make() throws Exception {
    certificate = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
  }

  @Test
  void aListenerWithoutAKeyHasAnErrorWithTheSettings() {
    assertRefused(Map.of())
        .hasMessage(
            "Listener INSIDE cannot use its TLS keys: no key store is configured; set"
                + " ssl.keystore.location, or ssl.keystore.key and"
                + " ssl.keystore.certificate.chain");
  }

  @Test
  void aMissingFileIsNamed() {
    assertRefused(
            Map.of("ssl.keystore.location", "/nowhere/key.jks", "ssl.keystore.password", "secret"))
        .hasMessageContaining("/nowhere/key.jks")
        .hasMessageNotContaining("secret");
  }

  @Test
  void aWrongPasswordIsReportedWithoutTheValue() throws Exception {
    assertRefused(
            Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                certificate.keyStore("PKCS12").toString(),
                "ssl.keystore.password",
                "hunter2"))
        .hasMessageContaining("keystore password was incorrect")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void aPemFileThatIsReadAsAnotherTypeIsRecognised() throws Exception {
    assertRefused(
            Map.of(
                "ssl.keystore.location",
                certificate.pemFile().toString(),
                "ssl.keystore.password",
                PASSWORD))
        .hasMessageEndingWith("; the file is PEM: set ssl.keystore.type=PEM");
  }

  @Test
  void aKeyStoreWithOnlyCertificatesIsRejected() throws Exception {
    assertRefused(
            Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                certificate.trustStore().toString(),
                "ssl.keystore.password",
                PASSWORD))
        .hasMessageContaining("has no private key");
  }

  @Test
  void aKeyOfAnotherCertificateIsRejected() throws Exception {
    String own = Files.readString(certificate.pemFile());
    String other =
        Files.readString(TestCertificate.make(directory, "CN=server", "ip:127.0.0.1").pemFile());
    Path mixed =
        Files.writeString(
            directory.resolve("mixed.pem"),
            own.substring(0, own.indexOf(CERTIFICATE))
                + other.substring(other.indexOf(CERTIFICATE)));

    assertRefused(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", mixed.toString()))
        .hasMessageContaining("the private key does not match the certificate of CN=server");
  }

  @Test
  void aBrokenPrincipalRuleIsNamed() throws Exception {
    assertRefused(Map.of("ssl.principal.mapping.rules", "RULE:no-slash"))
        .hasMessageContaining("Listener INSIDE: invalid ssl.principal.mapping.rules");
  }

  @Test
  void aChangedKeyOfAnotherNameIsNotUsed() throws Exception {
    Path file = Files.copy(certificate.pemFile(), directory.resolve("changing.pem"));
    TestCertificate other = TestCertificate.make(directory, "CN=other", "ip:127.0.0.1");
    try (CapturedLog log = new CapturedLog(TlsKeys.class.getName());
        ListenerSecurity security =
            security(
                Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", file.toString()))) {
      Files.copy(other.pemFile(), file, StandardCopyOption.REPLACE_EXISTING);

      security.reloadKeys();
      security.reloadKeys();
      security.reloadKeys();

      assertThat(log.lines())
          .singleElement()
          .asString()
          .startsWith("Listener INSIDE failed to reload its TLS keys and keeps the previous keys: ")
          .contains("DistinguishedName");
      assertThat(security.newEngine(InetAddress.getLoopbackAddress(), 1)).isNotNull();
    }
  }

  @Test
  void aChangedKeyOfTheSameNameIsUsed() throws Exception {
    Path file = Files.copy(certificate.pemFile(), directory.resolve("renewed.pem"));
    TestCertificate renewed = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
    try (CapturedLog log = new CapturedLog(TlsKeys.class.getName());
        ListenerSecurity security =
            security(
                Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", file.toString()))) {
      security.reloadKeys();
      Files.copy(renewed.pemFile(), file, StandardCopyOption.REPLACE_EXISTING);
      security.reloadKeys();

      assertThat(log.lines())
          .containsExactly("Listener INSIDE reloaded its TLS keys for new connections");
    }
  }

  @Test
  void aCertificateThatExpiresSoonIsLoggedOnceADay() throws Exception {
    long end =
        ((X509Certificate) certificate.certificate()).getNotAfter().toInstant().toEpochMilli();
    try (CapturedLog log = new CapturedLog(TlsKeys.class.getName());
        ListenerSecurity security =
            security(
                Map.of(
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    certificate.pemFile().toString()))) {
      assertThat(security.certificateExpiry()).contains(Instant.ofEpochMilli(end));
      security.warnOfExpiry(end - Duration.ofDays(31).toMillis());
      assertThat(log.lines()).isEmpty();

      security.warnOfExpiry(end - Duration.ofDays(29).toMillis());
      security.warnOfExpiry(end - Duration.ofDays(29).toMillis() + 1);
      security.warnOfExpiry(end + 1);

      assertThat(log.lines())
          .hasSize(2)
          .first()
          .asString()
          .startsWith("The certificate of listener INSIDE expires on ");
    }
  }

  /** The check of all listeners would end with the exception, and with it the reading of keys. */
  @Test
  void anEngineFactoryNeedNotShowItsKeys() {
    try (CapturedLog log = new CapturedLog(TlsKeys.class.getName());
        ListenerSecurity security =
            security(Map.of("ssl.engine.factory.class", HiddenKeys.class.getName()))) {
      security.warnOfExpiry(Long.MAX_VALUE);
      assertThat(log.lines()).isEmpty();
    }
  }

  /** An engine factory whose keys are in a device. */
  public static final class HiddenKeys implements SslEngineFactory {
    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> configs) {
      return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
      return Set.of();
    }

    @Override
    public KeyStore keystore() {
      throw new UnsupportedOperationException("the keys are in a device");
    }

    @Override
    public KeyStore truststore() {
      throw new UnsupportedOperationException("the keys are in a device");
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
  }

  private static AbstractThrowableAssert<?, ?> assertRefused(Map<String, String> settings) {
    return assertThatThrownBy(() -> security(settings).close())
        .isInstanceOf(SettingsException.class);
  }

  private static ListenerSecurity security(Map<String, String> settings) {
    Map<String, String> prefixed = new HashMap<>();
    settings.forEach((name, value) -> prefixed.put("listener.name.inside." + name, value));
    return new ListenerSecurity(
        NodeSettings.of(prefixed), "INSIDE", SecurityProtocol.SSL, (user, scram) -> null);
  }
}
