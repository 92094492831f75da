package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Who this broker is at the SASL listeners of other brokers: {@code
 * sasl.mechanism.inter.broker.protocol}, and the listener's JAAS configuration for it.
 *
 * @param configs Kafka's values for the login, by name
 */
public record BrokerLogin(String mechanism, JaasContext context, Map<String, Object> configs) {
  private static final List<String> PASSWORD_MODULES =
      List.of(PlainLoginModule.class.getName(), ScramLoginModule.class.getName());

  /**
   * Reads the settings.
   *
   * @throws SettingsException if there is no login for the mechanism
   */
  public static BrokerLogin of(Settings settings, String listener) {
    ListenerName name = ListenerName.normalised(listener);
    String mechanism = settings.get(SaslSettings.INTER_BROKER_MECHANISM);
    Map<String, Object> configs = ListenerConfigs.of(settings, name, mechanism);
    try {
      JaasContext context = JaasContext.loadServerContext(name, mechanism, configs);
      for (AppConfigurationEntry entry : context.configurationEntries()) {
        if (PASSWORD_MODULES.contains(entry.getLoginModuleName())
            && Stream.of("username", "password")
                .anyMatch(key -> !entry.getOptions().containsKey(key))) {
          throw new KafkaException("its login module requires username=\"…\" and password=\"…\"");
        }
      }
      return new BrokerLogin(mechanism, context, configs);
    } catch (KafkaException | IllegalArgumentException e) {
      throw new SettingsException(
          "Brokers cannot authenticate to each other on listener %s with %s (%s): %s"
              .formatted(
                  listener,
                  mechanism,
                  SaslSettings.INTER_BROKER_MECHANISM,
                  FailureMessages.explain(e)),
          e);
    }
  }
}
