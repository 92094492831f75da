package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.OpenSslEngineFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The private key and the trusted authorities of one TLS listener, or of this node as a client of
 * the same listener on other nodes. When their files change, new connections use the new ones.
 * Thread-safe.
 */
public final class TlsKeys implements AutoCloseable {

  private static final long BETWEEN_WARNINGS_MS = Duration.ofDays(1).toMillis();

  private static final Logger log = LoggerFactory.getLogger(TlsKeys.class);
  private static final String PEM = "PEM";
  private static final String PEM_START = "-----BEGIN";

  /** A value of ssl.client.auth. */
  private static final String REQUIRED = "required";

  private final String listener;
  private final ConnectionMode mode;
  private final Map<String, Object> configs;

  /** Whether a setting names the class of the engines, which may not have a key store. */
  private final boolean hasOwnEngines;

  /** Overrides for the client certificates of a listener. */
  private final @Nullable String clientAuth;

  /** Throws a {@link KafkaException} if this node cannot use the certificate. */
  private final Consumer<X509Certificate> usageCheck;

  private volatile SslFactory current;

  /** The factory before the current one, which a connection that begins may still be using. */
  private volatile @Nullable SslFactory replaced;

  /** Why the last reload failed; a file that is just being written fails once without a warning. */
  private String failure = "";

  private boolean warned;

  /** The next warning about a certificate that expires. */
  private long nextWarningMs;

  /**
   * Loads the keys.
   *
   * @param engines makes the TLS engines, unless a setting names another class
   * @throws SettingsException if they cannot be loaded, or there is no private key
   */
  private TlsKeys(
      String listener,
      Map<String, Object> configs,
      Class<? extends SslEngineFactory> engines,
      ConnectionMode mode,
      @Nullable String clientAuth,
      Consumer<X509Certificate> usageCheck) {
    this.usageCheck = usageCheck;
    this.listener = listener;
    this.mode = mode;
    this.configs = new HashMap<>(configs);
    this.hasOwnEngines = configs.get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG) != null;
    if (!hasOwnEngines) {
      this.configs.put(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, engines);
    }
    this.clientAuth = clientAuth;
    try {
      this.current = load();
    } catch (KafkaException e) {
      throw new SettingsException(
          "Listener %s cannot use its TLS keys: %s%s"
              .formatted(listener, FailureMessages.explain(e), hint()),
          e);
    }
  }

  /**
   * The keys of a listener.
   *
   * @param clientAuth what it asks of its clients' certificates, if not what the settings say
   * @throws SettingsException if the keys cannot be used
   */
  static TlsKeys toAcceptClients(
      String listener, Map<String, Object> configs, @Nullable String clientAuth) {
    return new TlsKeys(
        listener,
        configs,
        OpenSslEngineFactory.class,
        ConnectionMode.SERVER,
        clientAuth,
        own -> {});
  }

  /**
   * With these a node connects to other nodes.
   *
   * @param listener of the other nodes, whose settings on this node count
   * @throws SettingsException if the keys cannot be used
   */
  public static TlsKeys toDialNodes(Settings settings, String listener, String protocol) {
    boolean showsCertificate = NodeCertificates.areRequestedAt(settings, listener, protocol);
    return toDial(
        settings,
        listener,
        OpenSslEngineFactory.class,
        showsCertificate ? ServerOnlyCertificates::refuse : own -> {});
  }

  /** The same for Akka's remoting, which is made for the JVM's engines. */
  public static TlsKeys toDialRemoting(
      Settings settings, String listener, ServerOnlyCertificates serverOnly) {
    return toDial(settings, listener, DefaultSslEngineFactory.class, serverOnly::requireNode);
  }

  private static TlsKeys toDial(
      Settings settings,
      String listener,
      Class<? extends SslEngineFactory> engines,
      Consumer<X509Certificate> usageCheck) {
    return new TlsKeys(
        listener,
        ListenerConfigs.of(settings, ListenerName.normalised(listener)),
        engines,
        ConnectionMode.CLIENT,
        null,
        usageCheck);
  }

  /**
   * The keys for remoting connections from other nodes, which must have a certificate.
   *
   * @throws SettingsException if the keys are invalid, or no trust store is set: anybody can get a
   *     certificate from the authorities that the JVM trusts
   */
  public static TlsKeys toAcceptRemoting(Settings settings, String listener) {
    Map<String, Object> configs = ListenerConfigs.of(settings, ListenerName.normalised(listener));
    if (Stream.of(
            SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
            SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG)
        .allMatch(name -> configs.get(name) == null)) {
      throw new SettingsException(
          ("Nodes authenticate each other with certificates unless listener %s is PLAINTEXT: set"
                  + " %s to a trust store with the CA that signed them; 'ritsem secure init'"
                  + " creates the CA and the certificates")
              .formatted(listener, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG));
    }
    return new TlsKeys(
        listener, configs, NodeSslEngineFactory.class, ConnectionMode.SERVER, REQUIRED, own -> {});
  }

  /** For one connection. */
  public SSLEngine engine(String peerHost, int peerPort) {
    return current.createSslEngine(peerHost, peerPort);
  }

  /** The distinguished name in this node's certificate; empty if an own engine factory hides it. */
  public String ownName() {
    return ownCertificate().map(own -> own.getSubjectX500Principal().getName()).orElse("");
  }

  /** Logs a warning once a day while the node's certificate is about to expire. */
  void warnOfExpiry(long nowMs) {
    if (nowMs < nextWarningMs) {
      return;
    }
    Instant now = Instant.ofEpochMilli(nowMs);
    expiry()
        .filter(end -> now.isAfter(end.minus(ConnectionSecurity.EXPIRY_NOTICE)))
        .ifPresent(end -> {
          nextWarningMs = nowMs + BETWEEN_WARNINGS_MS;
          log.warn(
              "The certificate of listener {} {} on {}; clients cannot connect after that"
                  + " time. Replace its key store, for example with 'ritsem secure renew'",
              listener,
              now.isBefore(end) ? "expires" : "expired",
              end);
        });
  }

  /** When this node's certificate expires; empty if an own engine factory hides it. */
  Optional<Instant> expiry() {
    return ownCertificate().map(own -> own.getNotAfter().toInstant());
  }

  private Optional<X509Certificate> ownCertificate() {
    return certificateOf(current);
  }

  private Optional<X509Certificate> certificateOf(SslFactory factory) {
    KeyStore keys = keysOf(factory);
    if (keys == null) {
      return Optional.empty();
    }
    try {
      for (String alias : Collections.list(keys.aliases())) {
        if (keys.isKeyEntry(alias)
            && keys.getCertificate(alias) instanceof X509Certificate certificate) {
          return Optional.of(certificate);
        }
      }
      return Optional.empty();
    } catch (KeyStoreException e) {
      throw new KafkaException("the key store cannot be read", e);
    }
  }

  /** Null if an engine factory of the operator's does not show them. */
  private @Nullable KeyStore keysOf(SslFactory factory) {
    try {
      return factory.sslEngineFactory().keystore();
    } catch (RuntimeException e) {
      log.debug("The SSL engine factory of listener {} does not expose a key store", listener, e);
      return null;
    }
  }

  /** Reads the files again if they have changed. Blocks; called by one thread at a time. */
  // An engine factory of the operator's may throw anything, and this is tried again and again.
  public void reload() {
    try {
      if (current.sslEngineFactory().shouldBeRebuilt(configs)) {
        current.validateReconfiguration(configs);
        SslFactory loaded = load();
        Utils.closeQuietly(replaced, "replaced TLS keys");
        replaced = current;
        current = loaded;
        log.info("Listener {} reloaded its TLS keys for new connections", listener);
      }
      failure = "";
      warned = false;
    } catch (RuntimeException e) {
      String reason = FailureMessages.explain(e);
      if (!reason.equals(failure)) {
        failure = reason;
        warned = false;
      } else if (!warned) {
        warned = true;
        log.warn(
            "Listener {} failed to reload its TLS keys and keeps the previous keys: {}",
            listener,
            reason);
      }
    }
  }

  private SslFactory load() {
    SslFactory factory = new SslFactory(mode, clientAuth, false);
    factory.configure(configs);
    try {
      if (mode == ConnectionMode.SERVER && !hasOwnEngines) {
        KeyStoreCheck.run(factory.sslEngineFactory().keystore(), keyPassword(configs));
      }
      certificateOf(factory).ifPresent(usageCheck);
      return factory;
    } catch (RuntimeException e) {
      factory.close();
      throw e;
    }
  }

  static char @Nullable [] keyPassword(Map<String, ?> configs) {
    Object own = configs.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    return (own == null ? configs.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG) : own)
            instanceof Password password
        ? password.value().toCharArray()
        : null;
  }

  /** The most frequent mistake: a PEM file, read as the default type. */
  private String hint() {
    Object location = configs.get(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);
    if (location == null || PEM.equals(configs.get(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG))) {
      return "";
    }
    try (InputStream file = Files.newInputStream(Path.of(location.toString()))) {
      String start = new String(file.readNBytes(PEM_START.length()), StandardCharsets.ISO_8859_1);
      return start.equals(PEM_START) ? "; the file is PEM: set ssl.keystore.type=PEM" : "";
    } catch (IOException e) {
      return "";
    }
  }

  @Override
  public void close() {
    Utils.closeQuietly(replaced, "replaced TLS keys");
    current.close();
  }
}
