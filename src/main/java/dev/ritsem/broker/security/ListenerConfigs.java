package dev.ritsem.broker.security;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.jspecify.annotations.Nullable;

/** The security settings of one listener, as Kafka's classes take them. */
final class ListenerConfigs {
  /** Kafka reads tokens and keys only from the URLs and files in these system properties. */
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

  private static final String ALLOWED_FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";

  private ListenerConfigs() {}

  /**
   * Names without prefix and typed values: those of the listener before those of the node.
   *
   * @throws SettingsException if a class is not found or a value has the wrong type
   */
  static Map<String, Object> of(Settings settings, ListenerName listener) {
    return withOriginals(of(given(settings), listener, listener.configPrefix()), settings);
  }

  /** The same for one SASL mechanism of the listener, whose own values go before the others. */
  static Map<String, Object> of(Settings settings, ListenerName listener, String mechanism) {
    Map<String, String> given = given(settings);
    Map<String, String> flat = new HashMap<>(given);
    given.forEach((name, value) -> {
      if (name.startsWith(listener.configPrefix())) {
        flat.put(name.substring(listener.configPrefix().length()), value);
      }
    });
    String prefix = listener.saslMechanismConfigPrefix(mechanism);
    Map<String, Object> configs = of(flat, listener, prefix);
    if (given.containsKey(prefix + SaslConfigs.SASL_JAAS_CONFIG)) {
      // Kafka's login reads this and the classes below under the name of the mechanism.
      configs.put(
          ListenerName.saslMechanismPrefix(mechanism) + SaslConfigs.SASL_JAAS_CONFIG,
          configs.get(SaslConfigs.SASL_JAAS_CONFIG));
    }
    for (String own :
        List.of(SaslConfigs.SASL_LOGIN_CLASS, SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS)) {
      configs.put(ListenerName.saslMechanismPrefix(mechanism) + own, configs.get(own));
    }
    allow(configs.get(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL), ALLOWED_URLS);
    allow(configs.get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL), ALLOWED_URLS);
    for (String file :
        List.of(
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE,
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE,
            SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE)) {
      Object name = configs.get(file);
      allow(name == null ? null : Path.of(name.toString()).toAbsolutePath(), ALLOWED_FILES);
    }
    return withOriginals(configs, settings);
  }

  /** Adds the other settings as text, as Kafka does: plugins have settings of their own. */
  private static Map<String, Object> withOriginals(Map<String, Object> typed, Settings settings) {
    Map<String, Object> all = new HashMap<>(settings.originals());
    // Kafka's classes would prefer <mechanism>.<name> to the typed value.
    all.keySet().removeIf(name -> typed.containsKey(name.substring(name.indexOf('.') + 1)));
    all.putAll(typed);
    return all;
  }

  /**
   * The operator has named the place in the node's own settings. The system properties protect
   * programs that take settings from others.
   */
  private static synchronized void allow(@Nullable Object place, String property) {
    if (place != null) {
      Set<String> allowed =
          new LinkedHashSet<>(List.of(System.getProperty(property, "").split(",")));
      allowed.remove("");
      allowed.add(place.toString());
      System.setProperty(property, String.join(",", allowed));
    }
  }

  private static Map<String, String> given(Settings settings) {
    Map<String, String> given = new HashMap<>();
    for (Setting<?> setting : settings.given()) {
      given.put(setting.name(), text(settings, setting));
    }
    return given;
  }

  private static Map<String, Object> of(
      Map<String, String> given, ListenerName listener, String prefix) {
    try {
      return new AbstractConfig(SecurityConfigDefinitions.ALL, given, false)
          .valuesWithPrefixOverride(prefix);
    } catch (KafkaException e) {
      throw new SettingsException(
          "Listener %s: %s".formatted(listener.value(), FailureMessages.explain(e)), e);
    }
  }

  private static <T> String text(Settings settings, Setting<T> setting) {
    return setting.write(settings.get(setting));
  }
}
