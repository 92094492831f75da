package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.broker.security.TestCertificate;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which settings and keys have BoringSSL's engines, and which the JVM's. */
@Tag("pre-merge")
class OpenSslEngineFactoryTest {
  @TempDir private static Path directory;

  /** By algorithm, because making a key takes seconds. */
  private static final Map<String, Path> KEY_STORES = new HashMap<>();

  @BeforeEach
  void needsBoringSsl() {
    assumeTrue(OpenSsl.isAvailable(), "there is no BoringSSL for this platform");
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC -groupname secp256r1", "EC -groupname secp384r1", "RSA"})
  void boringSslHasTheUsualKeys(String algorithm) throws Exception {
    assertThat(server(algorithm, Map.of())).isInstanceOf(OpenSslEngine.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"EC -groupname secp521r1", "Ed25519", "RSASSA-PSS"})
  void theJvmHasKeysThatBoringSslDoesNotAccept(String algorithm) throws Exception {
    assertThat(server(algorithm, Map.of())).isNotInstanceOf(OpenSslEngine.class);
  }

  @ParameterizedTest
  @CsvSource({
    "ssl.provider, SunJSSE",
    "ssl.cipher.suites, TLS_AES_256_GCM_SHA384",
    "ssl.secure.random.implementation, SHA1PRNG"
  })
  void theJvmFollowsItsOwnSettings(String name, String value) throws Exception {
    assertThat(server("RSA", Map.of(name, value))).isNotInstanceOf(OpenSslEngine.class);
  }

  @Test
  void clientCertificatesAndVersionsFollowTheSettings() throws Exception {
    SSLEngine engine =
        server("RSA", Map.of("ssl.client.auth", "required", "ssl.enabled.protocols", "TLSv1.3"));

    assertThat(engine.getNeedClientAuth()).isTrue();
    assertThat(engine.getEnabledProtocols()).contains("TLSv1.3").doesNotContain("TLSv1.2");
  }

  @Test
  void theLargestSessionsFitIntoAPartOfTheHeap() throws Exception {
    long sessions = server("RSA", Map.of()).getSession().getSessionContext().getSessionCacheSize();

    assertThat(sessions * 16_384).isBetween(1L, Runtime.getRuntime().maxMemory() / 32);
  }

  @Test
  void errorsAreReadable() {
    assertThat(
            OpenSslEngineFactory.describe(
                new SSLException(
                    "error:100000c0:SSL routines:OPENSSL_internal:PEER_DID_NOT_RETURN_A_CERTIFICATE")))
        .isEqualTo("peer did not return a certificate");
  }

  private SSLEngine server(String algorithm, Map<String, String> given) throws Exception {
    if (!KEY_STORES.containsKey(algorithm)) {
      TestCertificate certificate =
          TestCertificate.make(directory, "CN=server", "ip:127.0.0.1", algorithm.split(" "));
      KEY_STORES.put(algorithm, certificate.keyStore("PKCS12"));
    }
    Map<String, String> settings = new HashMap<>(given);
    settings.put("ssl.keystore.type", "PKCS12");
    settings.put("ssl.keystore.location", String.valueOf(KEY_STORES.get(algorithm)));
    settings.put("ssl.keystore.password", TestCertificate.PASSWORD);
    try (OpenSslEngineFactory factory = new OpenSslEngineFactory()) {
      factory.configure(new AbstractConfig(BrokerSecurityConfigs.CONFIG_DEF, settings).values());
      return factory.createServerSslEngine("localhost", 1);
    }
  }
}
