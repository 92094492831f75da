package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.config.KafkaOnlyKeys;
import dev.ritsem.base.config.Setting;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings that Kafka changes while brokers run, and that change nothing in a running node.
 * They are accepted, stored and described, because tools and scripts for Kafka set them. Those that
 * protect a cluster, such as {@code ssl.client.auth}, are not among them: a change without effect
 * is refused there.
 */
final class SettingsWithoutEffect {
  private static final String[] NUMBERS =
      """
      group.coordinator.cached.buffer.max.bytes
      num.io.threads share.coordinator.cached.buffer.max.bytes
      """
          .strip()
          .split("\\s+");

  private static final String[] SWITCHES =
      """
      group.consumer.assignor.offload.enable group.share.assignor.offload.enable
      group.streams.assignor.offload.enable
      """
          .strip()
          .split("\\s+");

  /** Settings of a node that it reads when it starts. */
  private static final Set<String> READ_AT_START =
      Set.of(
          "background.threads",
          "log.preallocate",
          "num.network.threads",
          "num.recovery.threads.per.data.dir",
          "num.replica.fetchers",
          "sasl.kerberos.kinit.cmd",
          "sasl.kerberos.min.time.before.relogin",
          "sasl.kerberos.ticket.renew.jitter",
          "sasl.kerberos.ticket.renew.window.factor",
          "sasl.login.refresh.buffer.seconds",
          "sasl.login.refresh.min.period.seconds",
          "sasl.login.refresh.window.factor",
          "sasl.login.refresh.window.jitter");

  private SettingsWithoutEffect() {}

  /**
   * All of them.
   *
   * @param declared settings of a node
   */
  static Stream<Setting<?>> of(Collection<Setting<?>> declared) {
    return Stream.of(
            Arrays.stream(NUMBERS).map(name -> unused(Setting.ofLong(name), name)),
            Arrays.stream(SWITCHES).map(name -> unused(Setting.ofBoolean(name), name)),
            declared.stream()
                .filter(setting -> READ_AT_START.contains(setting.name()))
                .map(SettingsWithoutEffect::readAtStart))
        .flatMap(settings -> settings);
  }

  private static Setting<?> unused(Setting.Builder<?> setting, String name) {
    return setting.dynamic().withoutEffect(KafkaOnlyKeys.reasonToIgnore(name)).build();
  }

  /** Another setting of the same name, so that a change does not reach the one of the node. */
  private static <T> Setting<T> readAtStart(Setting<T> setting) {
    Setting.Builder<T> changed =
        setting
            .withoutRules(setting.name())
            .documentation(setting.documentation())
            .dynamic()
            .withoutEffect(
                setting.withoutEffect().isEmpty()
                    ? "it is only read from the settings file at startup"
                    : setting.withoutEffect());
    setting.rules().forEach(rule -> changed.rule(rule.text(), rule.test()));
    return changed.build();
  }
}
