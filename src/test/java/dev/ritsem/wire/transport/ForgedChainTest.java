package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.ritsem.broker.security.NodeSslEngineFactory;
import dev.ritsem.broker.security.TestCertificate;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The JDK reads the policies of a certificate before its signature, which can take seconds. */
@Tag("pre-merge")
class ForgedChainTest {
  private static TestCertificate genuine;

  /** Its authorities have the same names. */
  private static TestCertificate forged;

  private enum Port {
    BORING_SSL,
    JDK,
    NODES
  }

  @BeforeAll
  static void makeChains(@TempDir Path directory) throws Exception {
    genuine = TestCertificate.belowIntermediates(directory);
    forged = TestCertificate.belowIntermediates(directory);
  }

  @ParameterizedTest
  @EnumSource
  void aChainOfIntermediatesIsAccepted(Port port) throws Exception {
    assertThat(failureOf(port, genuine)).isNull();
  }

  @ParameterizedTest
  @EnumSource
  void theValidatorNeverSeesAForgedIntermediate(Port port) throws Exception {
    assertThat(failureOf(port, forged))
        .hasStackTraceContaining("unable to find valid certification path");
  }

  private static @Nullable Throwable failureOf(Port port, TestCertificate shown) throws Exception {
    SSLEngine engine = shown.keysAndTrust(genuine).createSSLEngine();
    engine.setUseClientMode(true);
    SslHandler accepting = new SslHandler(server(port));
    EmbeddedChannel server = new EmbeddedChannel(accepting);
    EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine));
    for (int round = 0; round < 5; round++) {
      pass(client, server);
      pass(server, client);
    }
    assertThat(accepting.handshakeFuture().isDone()).isTrue();
    Throwable failure = accepting.handshakeFuture().cause();
    // A channel repeats the failure of its handshake when it ends.
    Throwable unused = catchThrowable(client::finishAndReleaseAll);
    unused = catchThrowable(server::finishAndReleaseAll);
    return failure;
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    while (!from.outboundMessages().isEmpty()) {
      to.pipeline().fireChannelRead(from.readOutbound()).fireChannelReadComplete();
    }
  }

  private static SSLEngine server(Port port) throws Exception {
    Map<String, String> settings = new HashMap<>(Map.of("ssl.client.auth", "required"));
    settings.put("ssl.keystore.type", "PKCS12");
    settings.put("ssl.keystore.location", genuine.keyStore("PKCS12").toString());
    settings.put("ssl.keystore.password", TestCertificate.PASSWORD);
    settings.put("ssl.truststore.type", "PKCS12");
    settings.put("ssl.truststore.location", genuine.trustStore().toString());
    settings.put("ssl.truststore.password", TestCertificate.PASSWORD);
    if (port == Port.JDK) {
      settings.put("ssl.provider", "SunJSSE");
    }
    try (SslEngineFactory factory =
        port == Port.NODES ? new NodeSslEngineFactory() : new OpenSslEngineFactory()) {
      factory.configure(new AbstractConfig(BrokerSecurityConfigs.CONFIG_DEF, settings).values());
      return factory.createServerSslEngine("localhost", 1);
    }
  }
}
