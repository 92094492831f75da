package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.TieringRules;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The validation of topic configs by the log's settings. */
public final class LogConfigRules implements TopicConfigRules {
  private final Supplier<Settings> broker;
  private final Function<ClusterImage, Settings> brokerIn;
  private final Predicate<Settings> tiering;

  /** Rules of brokers without tiered storage. */
  public LogConfigRules(Supplier<Settings> broker) {
    this(broker, settings -> false);
  }

  /**
   * Creates rules that ignore the dynamic settings in the metadata.
   *
   * @param tiering whether brokers with these settings have a remote storage
   */
  public LogConfigRules(Supplier<Settings> broker, Predicate<Settings> tiering) {
    this(broker, image -> broker.get(), tiering);
  }

  private LogConfigRules(
      Supplier<Settings> broker,
      Function<ClusterImage, Settings> brokerIn,
      Predicate<Settings> tiering) {
    this.broker = broker;
    this.brokerIn = brokerIn;
    this.tiering = tiering;
  }

  /** Creates rules whose default values follow the dynamic settings. */
  public static LogConfigRules following(EffectiveSettings broker, Predicate<Settings> tiering) {
    return new LogConfigRules(broker, broker::in, tiering);
  }

  @Override
  public void validate(Map<String, String> overrides) {
    TopicSettings.validate(overrides);
    Settings now = broker.get();
    TieringRules.validate(overrides, now, tiering.test(now));
  }

  @Override
  public void validateChange(Map<String, String> before, Map<String, String> after) {
    TieringRules.validateChange(before, after);
  }

  @Override
  public boolean isList(String key) {
    TopicSetting<?> setting = TopicSettings.find(key);
    return setting != null && setting.setting().type() == Setting.Type.LIST;
  }

  @Override
  public @Nullable String brokerValue(ClusterImage image, String key) {
    TopicSetting<?> setting = TopicSettings.find(key);
    return setting == null ? null : text(setting, brokerIn.apply(image));
  }

  private static <T> String text(TopicSetting<T> setting, Settings broker) {
    return setting.setting().write(setting.inForce(Map.of(), broker));
  }
}
