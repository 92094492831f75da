package dev.ritsem.security;

import static dev.ritsem.security.SaslSettings.kafkas;

import dev.ritsem.config.Setting;
import dev.ritsem.config.SettingsCatalogue.Section;
import java.util.List;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/** Kafka's settings of TLS, with Kafka's defaults. Kafka's own classes read their values. */
public final class TlsSettings {
  static final Setting<?> PRINCIPAL_BUILDER =
      kafkas(
          BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG,
          "The class that decides which principal a connection has, on all listeners: an implementation"
              + " of Kafka's KafkaPrincipalBuilder. For HTTP without a login, it sees the listener"
              + " name HTTP.");

  static final Setting<String> KEYSTORE_LOCATION =
      text(SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG)
          .documentation(
              "The file with the node's private key and certificates. When it changes, connections"
                  + " from then on use the new ones.")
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
              "Whether clients show a certificate. On a SASL_SSL listener only the value with"
                  + " the listener's prefix counts.")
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
              "The certificates that belong to the private key given as PEM text."),
          kafkas(
              SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
              "The file with the certificate authorities whose client certificates are"
                  + " accepted. Default: those of the JVM."),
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
              "How the distinguished name of a client's certificate becomes a user name:"
                  + " RULE:pattern/replacement/ with L or U for lower or upper case, or DEFAULT"
                  + " for the whole name; several with commas. The first rule that matches"
                  + " counts, and a client without one is disconnected."),
          PRINCIPAL_BUILDER,
          Setting.ofString(SecurityConfig.SECURITY_PROVIDERS_CONFIG)
              .documentation(
                  "Security providers to add to the JVM's: class names of Kafka's"
                      + " SecurityProviderCreator, with commas.")
              .build(),
          kafkas(
              SslConfigs.SSL_ENABLED_PROTOCOLS_CONFIG, "The versions of TLS that clients may use."),
          kafkas(
              SslConfigs.SSL_PROTOCOL_CONFIG,
              "The version of TLS for which the JVM's SSL context is made."),
          kafkas(
              SslConfigs.SSL_CIPHER_SUITES_CONFIG,
              "The cipher suites that clients may use. Default: the usual ones. With this setting,"
                  + " the JVM does TLS, as with ssl.provider."),
          kafkas(
              SslConfigs.SSL_PROVIDER_CONFIG,
              "The security provider of the JVM that does TLS, for example SunJSSE. Default:"
                  + " none; BoringSSL does it, in half of the processor time, or the JVM's first"
                  + " provider on platforms without it."),
          kafkas(
              SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG,
              "How the JVM chooses among the keys of the key store."),
          kafkas(
              SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG,
              "How the JVM checks certificates of clients."),
          kafkas(
              SslConfigs.SSL_SECURE_RANDOM_IMPLEMENTATION_CONFIG,
              "The JVM's source of random numbers for TLS. Default: the JVM's."),
          kafkas(
              SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
              "A class that makes the TLS engines: an implementation of Kafka's SslEngineFactory."),
          kafkas(
              SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG,
              "How this broker compares the certificate of another broker with the host that it"
                  + " connects to; empty: not at all."),
          kafkas(
              BrokerSecurityConfigs.SSL_ALLOW_DN_CHANGES_CONFIG,
              "Whether a certificate that replaces another while the node runs may have another"
                  + " distinguished name."),
          kafkas(
              BrokerSecurityConfigs.SSL_ALLOW_SAN_CHANGES_CONFIG,
              "Whether a certificate that replaces another while the node runs may lack some of"
                  + " its alternative names."));

  private TlsSettings() {}

  public static Section section() {
    return new Section(
        "TLS",
        "For listeners of the protocols SSL and SASL_SSL. With listener.name.<listener>. before its"
            + " name, the listener in lower case, a setting counts for that listener alone.",
        ALL);
  }

  private static Setting.Builder<String> text(String name) {
    return Setting.ofString(name).perListener();
  }
}
