package dev.ritsem.broker.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * Engines that accept a peer with a server's certificate. After the handshake, {@link
 * ServerOnlyCertificates} must decide whether that peer is a node.
 */
public final class NodeSslEngineFactory extends DefaultSslEngineFactory {
  private @Nullable SSLContext context;

  @Override
  public void configure(Map<String, ?> configs) {
    super.configure(configs);
    try {
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(
              text(
                  configs,
                  SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG,
                  KeyManagerFactory.getDefaultAlgorithm()));
      keys.init(keystore(), TlsKeys.keyPassword(configs));
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(
              text(
                  configs,
                  SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG,
                  TrustManagerFactory.getDefaultAlgorithm()));
      trust.init(truststore());
      SSLContext made =
          SSLContext.getInstance(sslContext().getProtocol(), sslContext().getProvider());
      made.init(
          keys.getKeyManagers(),
          new TrustManager[] {new EitherUsage((X509TrustManager) trust.getTrustManagers()[0])},
          null);
      context = made;
    } catch (GeneralSecurityException e) {
      throw new KafkaException(e);
    }
  }

  private static String text(Map<String, ?> configs, String name, String fallback) {
    return Objects.toString(configs.get(name), fallback);
  }

  @Override
  public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
    SSLEngine engine = Objects.requireNonNull(context).createSSLEngine(peerHost, peerPort);
    engine.setUseClientMode(false);
    engine.setSSLParameters(super.createServerSslEngine(peerHost, peerPort).getSSLParameters());
    return engine;
  }

  private record EitherUsage(X509TrustManager trust) implements X509TrustManager {
    /** The key exchange of TLS 1.3, which needs a key for signatures. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (ServerOnlyCertificates.isOne(chain[0])) {
        trust.checkServerTrusted(chain, ANY_EXCHANGE);
      } else {
        trust.checkClientTrusted(chain, type);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      trust.checkServerTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return trust.getAcceptedIssuers();
    }
  }
}
