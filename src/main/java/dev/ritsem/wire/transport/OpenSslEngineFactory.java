package dev.ritsem.wire.transport;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.OperationLimit;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes TLS engines of BoringSSL, a fork of OpenSSL, which need less than half of the processor
 * time of the JVM's. The JVM's are used where the platform has no BoringSSL, where a setting
 * chooses a part of the JVM's TLS, and for keys that BoringSSL does not accept.
 */
public final class OpenSslEngineFactory extends DefaultSslEngineFactory {
  private static final Logger log = LoggerFactory.getLogger(OpenSslEngineFactory.class);

  /** Settings that only the JVM's TLS can follow. */
  private static final List<String> FOR_THE_JVM =
      List.of(
          SslConfigs.SSL_PROVIDER_CONFIG,
          SslConfigs.SSL_CIPHER_SUITES_CONFIG,
          SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG,
          SecurityConfig.SECURITY_PROVIDERS_CONFIG);

  /** An error of BoringSSL, with its name in capitals at the end. */
  private static final Pattern ERROR = Pattern.compile("error:\\w+:.*:([A-Z0-9_]+)");

  /** P-384. BoringSSL rejects signatures with P-521 and Ed25519. */
  private static final int CURVE_BITS_MAX = 384;

  /** The JVM's limit for the certificates of a client; that of BoringSSL is 100 KB. */
  private static final int CHAIN_BYTES_MAX = 32_768;

  /** Null if the JVM accepts, or if there is no private key to do it with. */
  private @Nullable SslContext accepting;

  /** Null unless the JVM accepts, and asks for certificates. */
  private @Nullable SSLContext checking;

  /** Null if the JVM dials. */
  private @Nullable SslContext dialling;

  @Override
  public void configure(Map<String, ?> configs) {
    super.configure(configs);
    try {
      if (suitsBoringSsl(configs)) {
        configureBoringSsl(configs);
      } else if (clientAuth(configs) != ClientAuth.NONE) {
        checking =
            ServerTls.context(this, configs, ServerTls.trustInClients(truststore(), configs));
      }
    } catch (GeneralSecurityException | SSLException | IllegalArgumentException e) {
      throw new KafkaException(e);
    }
  }

  private boolean suitsBoringSsl(Map<String, ?> configs) throws KeyStoreException {
    if (FOR_THE_JVM.stream().anyMatch(name -> isGiven(configs.get(name)))) {
      return false;
    }
    if (!OpenSsl.isAvailable()) {
      log.info(
          "Using the JDK's TLS implementation: {}", OpenSsl.unavailabilityCause().getMessage());
      return false;
    }
    if (!accepts(keystore()) || !accepts(truststore())) {
      log.info("Using the JDK's TLS implementation: found keys other than RSA, P-256 and P-384");
      return false;
    }
    return true;
  }

  private void configureBoringSsl(Map<String, ?> configs)
      throws GeneralSecurityException, SSLException {
    SslContextBuilder client =
        SslContextBuilder.forClient().trustManager(ServerTls.trust(truststore(), configs));
    if (keystore() != null) {
      KeyManagerFactory keys = ServerTls.keys(keystore(), configs);
      client.keyManager(keys);
      SslContextBuilder server =
          SslContextBuilder.forServer(keys)
              .clientAuth(clientAuth(configs))
              .trustManager(ServerTls.trustInClients(truststore(), configs))
              .sessionCacheSize(
                  OperationLimit.TLS_SESSIONS.bytes() / HandshakeCharge.RESUMABLE_BYTES_MAX)
              .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, CHAIN_BYTES_MAX);
      accepting = build(server, configs);
    }
    dialling = build(client, configs);
  }

  private static boolean isGiven(@Nullable Object value) {
    return value instanceof Collection<?> several ? !several.isEmpty() : value != null;
  }

  private static boolean accepts(@Nullable KeyStore store) throws KeyStoreException {
    if (store != null) {
      for (String alias : Collections.list(store.aliases())) {
        PublicKey key = store.getCertificate(alias).getPublicKey();
        if (key instanceof ECKey curve
            ? curve.getParams().getOrder().bitLength() > CURVE_BITS_MAX
            : !key.getAlgorithm().equals("RSA")) {
          return false;
        }
      }
    }
    return true;
  }

  private static ClientAuth clientAuth(Map<String, ?> configs) {
    return switch (LetterCase.lower(
        String.valueOf(configs.get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG)))) {
      case "required" -> ClientAuth.REQUIRE;
      case "requested" -> ClientAuth.OPTIONAL;
      default -> ClientAuth.NONE;
    };
  }

  /** The garbage collector frees a context, because engines may be created at any time. */
  private static SslContext build(SslContextBuilder builder, Map<String, ?> configs)
      throws SSLException {
    Collection<?> protocols =
        (Collection<?>)
            Objects.requireNonNull(configs.get(SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG));
    return builder
        .sslProvider(SslProvider.OPENSSL)
        .protocols(protocols.stream().map(String::valueOf).toList())
        .build();
  }

  /** The message of a failed handshake, for people. */
  public static String describe(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    Matcher error = ERROR.matcher(message);
    return error.matches() ? LetterCase.lower(error.group(1)).replace('_', ' ') : message;
  }

  @Override
  public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
    if (accepting != null) {
      return accepting.newEngine(UnpooledByteBufAllocator.DEFAULT, peerHost, peerPort);
    }
    SSLEngine engine = super.createServerSslEngine(peerHost, peerPort);
    return checking == null ? engine : ServerTls.engineLike(engine, checking);
  }

  @Override
  public SSLEngine createClientSslEngine(
      String peerHost, int peerPort, String endpointIdentification) {
    if (dialling == null) {
      return super.createClientSslEngine(peerHost, peerPort, endpointIdentification);
    }
    SSLEngine engine = dialling.newEngine(UnpooledByteBufAllocator.DEFAULT, peerHost, peerPort);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(endpointIdentification);
    engine.setSSLParameters(parameters);
    return engine;
  }
}
