package dev.ritsem.wire.transport;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/** The parts of a TLS server that checks its clients otherwise than Kafka's factory does. */
public final class ServerTls {
  private ServerTls() {}

  static KeyManagerFactory keys(@Nullable KeyStore keystore, Map<String, ?> configs)
      throws GeneralSecurityException {
    KeyManagerFactory keys =
        KeyManagerFactory.getInstance(
            Objects.toString(
                configs.get(SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG),
                KeyManagerFactory.getDefaultAlgorithm()));
    keys.init(
        keystore,
        Stream.of(SslConfigs.SSL_KEY_PASSWORD_CONFIG, SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG)
            .map(configs::get)
            .filter(Objects::nonNull)
            .findFirst()
            .map(password -> ((Password) password).value().toCharArray())
            .orElse(null));
    return keys;
  }

  static TrustManagerFactory trust(@Nullable KeyStore truststore, Map<String, ?> configs)
      throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(
            Objects.toString(
                configs.get(SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG),
                TrustManagerFactory.getDefaultAlgorithm()));
    trust.init(truststore);
    return trust;
  }

  /** Checks the certificates of clients, and refuses forged ones cheaply. */
  public static TrustManager trustInClients(@Nullable KeyStore truststore, Map<String, ?> configs)
      throws GeneralSecurityException {
    return SignedChains.around(trust(truststore, configs).getTrustManagers()[0]);
  }

  /** The JDK's context of a configured factory, with another trust manager. */
  public static SSLContext context(
      DefaultSslEngineFactory factory, Map<String, ?> configs, TrustManager trust)
      throws GeneralSecurityException {
    SSLContext original = factory.sslContext();
    SSLContext context = SSLContext.getInstance(original.getProtocol(), original.getProvider());
    context.init(
        keys(factory.keystore(), configs).getKeyManagers(),
        new TrustManager[] {trust},
        configs.get(SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG) instanceof String name
            ? SecureRandom.getInstance(name)
            : null);
    return context;
  }

  /** An engine of that context, with the parameters of one that the factory has made. */
  public static SSLEngine engineLike(SSLEngine original, SSLContext context) {
    SSLEngine engine = context.createSSLEngine(original.getPeerHost(), original.getPeerPort());
    engine.setUseClientMode(false);
    engine.setSSLParameters(original.getSSLParameters());
    return engine;
  }
}
