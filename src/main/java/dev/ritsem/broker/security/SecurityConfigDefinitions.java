package dev.ritsem.broker.security;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The types and defaults of a listener's security configs, like Kafka's BrokerSecurityConfigs. That
 * class cannot be initialized with an older kafka-clients, which an application may give an
 * embedded node.
 */
final class SecurityConfigDefinitions {
  static final String NO_CLIENT_AUTH = "none";
  static final List<String> DEFAULT_MECHANISMS = List.of("GSSAPI");
  static final ConfigDef ALL = ofClients();

  static {
    define("connections.max.reauth.ms", ConfigDef.Type.LONG, 0L);
    define("principal.builder.class", ConfigDef.Type.CLASS, DefaultKafkaPrincipalBuilder.class);
    define("sasl.enabled.mechanisms", ConfigDef.Type.LIST, DEFAULT_MECHANISMS);
    define("sasl.kerberos.principal.to.local.rules", ConfigDef.Type.LIST, List.of("DEFAULT"));
    define("sasl.mechanism.inter.broker.protocol", ConfigDef.Type.STRING, "GSSAPI");
    define("sasl.server.callback.handler.class", ConfigDef.Type.CLASS, null);
    define("sasl.server.max.receive.size", ConfigDef.Type.INT, 524_288);
    define("security.providers", ConfigDef.Type.STRING, null);
    define("ssl.allow.dn.changes", ConfigDef.Type.BOOLEAN, false);
    define("ssl.allow.san.changes", ConfigDef.Type.BOOLEAN, false);
    define("ssl.client.auth", ConfigDef.Type.STRING, NO_CLIENT_AUTH);
    define("ssl.principal.mapping.rules", ConfigDef.Type.STRING, "DEFAULT");
  }

  private SecurityConfigDefinitions() {}

  /** Brokers have the configs of clients too, without their bounds for the refresh of logins. */
  private static ConfigDef ofClients() {
    ConfigDef all = new ConfigDef();
    for (ConfigDef.ConfigKey key :
        new ConfigDef().withClientSslSupport().withClientSaslSupport().configKeys().values()) {
      if (key.name.startsWith("sasl.login.refresh.")) {
        all.define(key.name, key.type, key.defaultValue, key.importance, key.documentation);
      } else if (key.type == ConfigDef.Type.LIST && key.defaultValue == null) {
        all.define(key.name, key.type, List.of(), key.importance, key.documentation);
      } else {
        all.define(key);
      }
    }
    return all;
  }

  private static void define(String name, ConfigDef.Type type, @Nullable Object defaultValue) {
    ALL.define(name, type, defaultValue, Importance.MEDIUM, "");
  }
}
