package dev.ritsem.broker.security;

import static dev.ritsem.broker.security.SaslSettings.kafkas;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.util.List;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/** Kafka's settings of TLS, with Kafka's defaults. Kafka's own classes read their values. */
public final class TlsSettings {
  static final Setting<?> PRINCIPAL_BUILDER =
      kafkas(
          BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG,
          "An implementation of Kafka's KafkaPrincipalBuilder that determines the principal of"
              + " each connection, on all listeners. For unauthenticated HTTP requests, the"
              + " listener name is HTTP.");

  static final Setting<String> KEYSTORE_LOCATION =
      text(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG)
          .documentation(
              "The key store file with the node's private key and certificates. When the file"
                  + " changes, it is reloaded for new connections.")
          .build();

  static final Setting<String> KEYSTORE_TYPE =
      text(SslConfigs.SSL_KEYSTORE_TYPE_CONFIG)
          .defaultValue(SslConfigs.DEFAULT_SSL_KEYSTORE_TYPE)
          .documentation("The format of the key store: JKS, PKCS12 or PEM.")
          .build();

  public static final Setting<String> CLIENT_AUTH =
      text(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG)
          .defaultValue(SecurityConfigDefinitions.NO_CLIENT_AUTH)
          .oneOf("none", "requested", "required")
          .documentation(
              "Whether clients authenticate with a certificate (mutual TLS). On a SASL_SSL"
                  + " listener, only the listener-prefixed setting applies.")
          .build();

  private static final List<Setting<?>> ALL =
      List.of(
          KEYSTORE_LOCATION,
          KEYSTORE_TYPE,
          kafkas(
              SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG,
              "The password of the key store; PEM files have none."),
          kafkas(
              SslConfigs.SSL_KEY_PASSWORD_CONFIG,
              "The password of the private key, if it differs from that of the key store, or"
                  + " if the key is encrypted PEM."),
          kafkas(
              SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
              "The private key as PEM text (PKCS#8), instead of a file; the key store's type is"
                  + " then PEM."),
          kafkas(
              SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
              "The certificate chain for ssl.keystore.key, in PEM format."),
          kafkas(
              SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
              "The trust store file with the certificate authorities used to verify client"
                  + " certificates. Default: the JVM's trust store."),
          kafkas(
              SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG,
              "The format of the trust store: JKS, PKCS12 or PEM."),
          kafkas(
              SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG,
              "The password of the trust store; PEM files have none."),
          kafkas(
              SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
              "The certificate authorities as PEM text, instead of a file."),
          CLIENT_AUTH,
          kafkas(
              BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG,
              "Comma-separated rules that map the distinguished name of a client certificate to a"
                  + " user name: RULE:pattern/replacement/, optionally followed by L or U for"
                  + " lowercase or uppercase, or DEFAULT for the whole name. The first matching"
                  + " rule applies. If no rule matches, the client is disconnected."),
          PRINCIPAL_BUILDER,
          Setting.ofString(SecurityConfig.SECURITY_PROVIDERS_CONFIG)
              .documentation(
                  "Additional security providers: a comma-separated list of classes that"
                      + " implement Kafka's SecurityProviderCreator.")
              .build(),
          kafkas(
              SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG, "The versions of TLS that clients may use."),
          kafkas(
              SslConfigs.SSL_PROTOCOL_CONFIG,
              "The TLS protocol used to create the JVM's SSLContext."),
          kafkas(
              SslConfigs.SSL_CIPHER_SUITES_CONFIG,
              "The enabled cipher suites. Default: the standard suites. Like ssl.provider,"
                  + " setting this selects the JVM's TLS implementation."),
          kafkas(
              SslConfigs.SSL_PROVIDER_CONFIG,
              "The JVM security provider for TLS, for example SunJSSE. By default the node uses"
                  + " BoringSSL, which needs half the CPU time, or the JVM's first provider where"
                  + " BoringSSL is unavailable."),
          kafkas(
              SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG,
              "The algorithm of the JVM's key manager factory."),
          kafkas(
              SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG,
              "The algorithm of the JVM's trust manager factory."),
          kafkas(
              SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG,
              "The SecureRandom implementation for TLS. Default: chosen by the JVM."),
          kafkas(
              SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
              "A custom implementation of Kafka's SslEngineFactory."),
          kafkas(
              SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG,
              "The hostname verification algorithm for connections to other brokers. An empty"
                  + " value disables hostname verification."),
          kafkas(
              BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG,
              "Whether a certificate reloaded at runtime may have a different distinguished name."),
          kafkas(
              BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG,
              "Whether a certificate reloaded at runtime may omit subject alternative names of"
                  + " the previous certificate."));

  private TlsSettings() {}

  public static Section section() {
    return new Section(
        "TLS",
        "These settings apply to SSL and SASL_SSL listeners. To configure a single listener, use"
            + " the prefix listener.name.<listener>. with the listener name in lowercase.",
        ALL);
  }

  private static Setting.Builder<String> text(String name) {
    return Setting.ofString(name).perListener();
  }
}
