package dev.ritsem.client.internal.transport;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/**
 * Reaches a cluster over TCP with the security that the properties of Kafka's clients describe:
 * {@code security.protocol}, {@code ssl.*} and {@code sasl.*}. Kafka's own classes read them.
 *
 * @param servers {@code host:port} pairs with commas between them
 * @param properties the given ones; {@link #SETTINGS} has all
 */
public record PropertiesConnector(String servers, Map<String, String> properties)
    implements TransportConnector {
  private static final ConfigDef DEFINITIONS =
      new ConfigDef()
          .define(
              CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
              ConfigDef.Type.STRING,
              CommonClientConfigs.DEFAULT_SECURITY_PROTOCOL,
              ConfigDef.CaseInsensitiveValidString.in(
                  SecurityProtocol.names().toArray(String[]::new)),
              ConfigDef.Importance.MEDIUM,
              CommonClientConfigs.SECURITY_PROTOCOL_DOC)
          .define(
              SecurityConfig.SECURITY_PROVIDERS_CONFIG,
              ConfigDef.Type.STRING,
              null,
              ConfigDef.Importance.LOW,
              SecurityConfig.SECURITY_PROVIDERS_DOC)
          .withClientSslSupport()
          .withClientSaslSupport();

  /** The declarations of all properties, with Kafka's descriptions. */
  public static final List<Setting<?>> SETTINGS =
      DEFINITIONS.configKeys().values().stream()
          .<Setting<?>>map(PropertiesConnector::setting)
          .toList();

  public PropertiesConnector {
    properties = Map.copyOf(properties);
  }

  /** Names the servers alone: the properties contain passwords. */
  @Override
  public String toString() {
    return "PropertiesConnector[" + servers + "]";
  }

  private static Setting<String> setting(ConfigKey key) {
    if (key.type == ConfigDef.Type.PASSWORD) {
      return Setting.ofPassword(key.name).documentation(key.documentation).build();
    }
    return Setting.ofString(key.name)
        .documentation(key.documentation)
        .rule(
            key.validator == null
                ? "of type " + LetterCase.lower(key.type.name())
                : key.validator.toString(),
            text -> isValid(key, text))
        .build();
  }

  private static boolean isValid(ConfigKey key, String text) {
    try {
      Object value = ConfigDef.parseType(key.name, text, key.type);
      if (key.validator != null) {
        key.validator.ensureValid(key.name, value);
      }
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }

  /**
   * Opens a transport.
   *
   * @throws SettingsException if a key store cannot be read, or SASL has no login module
   */
  @Override
  public Transport open(TransportOptions options) {
    Map<String, Object> configs =
        new HashMap<>(new AbstractConfig(DEFINITIONS, properties, false).values());
    // The default of an older kafka-clients is null.
    configs.putIfAbsent(SslConfigs.SSL_CIPHER_SUITES_CONFIG, List.of());
    SecurityProtocol protocol =
        SecurityProtocol.forName(
            String.valueOf(configs.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)));
    List<Runnable> resources = new ArrayList<>();
    ConnectionSecurity security = ConnectionSecurity.PLAINTEXT;
    try {
      SecurityUtils.addConfiguredSecurityProviders(configs);
      if (protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL) {
        SslFactory keys = new SslFactory(ConnectionMode.CLIENT);
        keys.configure(configs);
        resources.add(keys::close);
        security = ConnectionSecurity.ssl(keys::createSslEngine);
      }
      if (protocol == SecurityProtocol.SASL_SSL || protocol == SecurityProtocol.SASL_PLAINTEXT) {
        String mechanism = String.valueOf(configs.get(SaslConfigs.SASL_MECHANISM));
        LoginWhenNeeded login =
            new LoginWhenNeeded(mechanism, JaasContext.loadClientContext(configs), configs);
        resources.add(login::close);
        security = security.withSasl(mechanism, login);
      }
    } catch (KafkaException | IllegalArgumentException e) {
      resources.forEach(Runnable::run);
      throw new SettingsException(
          "security.protocol=%s cannot be used: %s".formatted(protocol, e.getMessage()), e);
    }
    return new TcpTransport(BrokerAddress.parseList(servers), security, options, resources);
  }
}
