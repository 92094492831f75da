package dev.ritsem.broker.security;

import dev.ritsem.wire.transport.ServerTls;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.KafkaException;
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
      X509TrustManager trust = (X509TrustManager) ServerTls.trustInClients(truststore(), configs);
      context = ServerTls.context(this, configs, new EitherUsage(trust));
    } catch (GeneralSecurityException e) {
      throw new KafkaException(e);
    }
  }

  @Override
  public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
    return ServerTls.engineLike(
        super.createServerSslEngine(peerHost, peerPort), Objects.requireNonNull(context));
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
