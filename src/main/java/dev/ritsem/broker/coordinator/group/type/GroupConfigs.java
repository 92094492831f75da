package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.metadata.config.GroupConfigRules;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The configs of single groups (KIP-848). A group's own value is limited to the brokers' bounds;
 * without one the brokers' value applies. Thread-safe.
 */
public final class GroupConfigs implements GroupConfigRules {
  private static final String REMOVED_DELIVERY_LIMIT = "ritsem.consumer.delivery.count.limit";

  private final List<GroupType> types;
  private final Supplier<Settings> brokers;

  public GroupConfigs(List<GroupType> types, Supplier<Settings> brokers) {
    this.types = types;
    this.brokers = brokers;
  }

  <T> T ofBrokers(Setting<T> setting) {
    return brokers.get().get(setting);
  }

  /**
   * The value for a group: its own, or that of the brokers.
   *
   * @param overrides the group's own configs: {@link
   *     dev.ritsem.broker.metadata.config.GroupConfigsImage#of}
   */
  public <T> T value(GroupConfig<T> config, Map<String, String> overrides) {
    String text = overrides.get(config.setting().name());
    if (text != null) {
      return read(config.setting(), text);
    }
    Setting<T> ofBrokers = config.ofBrokers();
    return ofBrokers == null
        ? Objects.requireNonNull(config.setting().defaultValue())
        : brokers.get().get(ofBrokers);
  }

  /**
   * The same for a number. A group's value stays within the brokers' bounds, which may have become
   * narrower since it was set.
   */
  public int number(GroupConfig<Integer> config, Map<String, String> overrides) {
    int value = value(config, overrides);
    if (!overrides.containsKey(config.setting().name())) {
      return value;
    }
    int above =
        config.lowest() == null ? value : Math.max(value, brokers.get().get(config.lowest()));
    return config.highest() == null ? above : Math.min(above, brokers.get().get(config.highest()));
  }

  @Override
  public void validate(Map<String, String> overrides) {
    if (overrides.containsKey(REMOVED_DELIVERY_LIMIT)) {
      throw invalid(
          REMOVED_DELIVERY_LIMIT
              + " is no longer supported; delete it from the group's configs. For dead letters, use a share group with errors.deadletterqueue.topic.name");
    }
    for (Map.Entry<String, String> override : overrides.entrySet()) {
      GroupConfig<?> config =
          types.stream()
              .flatMap(type -> type.configs().stream())
              .filter(one -> one.setting().name().equals(override.getKey()))
              .findFirst()
              .orElseThrow(
                  () -> invalid("Unknown group config name: %s".formatted(override.getKey())));
      if (read(config.setting(), override.getValue()) instanceof Integer number) {
        checkBounds(config, number);
      }
    }
    if (!overrides.isEmpty()) {
      types.stream()
          .map(GroupType::intervals)
          .filter(Objects::nonNull)
          .forEach(intervals -> checkOrder(intervals, overrides));
    }
  }

  private void checkOrder(MemberIntervals intervals, Map<String, String> overrides) {
    GroupConfig<Integer> timeout = intervals.sessionTimeout();
    GroupConfig<Integer> interval = intervals.heartbeatInterval();
    if (value(timeout, overrides) <= value(interval, overrides)) {
      throw invalid("%s must be greater than %s".formatted(timeout.setting(), interval.setting()));
    }
  }

  private void checkBounds(GroupConfig<?> config, int value) {
    int lowest = config.lowest() == null ? Integer.MIN_VALUE : brokers.get().get(config.lowest());
    int highest =
        config.highest() == null ? Integer.MAX_VALUE : brokers.get().get(config.highest());
    if (value < lowest || value > highest) {
      String range =
          config.lowest() == null
              ? "less than or equal to " + highest
              : config.highest() == null
                  ? "greater than or equal to " + lowest
                  : "in the range %s to %s inclusive.".formatted(lowest, highest);
      throw invalid("%s must be %s".formatted(config.setting(), range));
    }
  }

  private static <T> T read(Setting<T> setting, String text) {
    try {
      return setting.read(text, "the group's configs");
    } catch (SettingsException e) {
      throw invalid(setting.refusal(text));
    }
  }

  private static WireException invalid(String message) {
    return new WireException(ErrorCode.INVALID_CONFIG, message);
  }
}
