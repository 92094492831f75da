package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.config.Setting;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One group's id and configs, for its protocols.
 *
 * @param overrides the group's own configs in the newest metadata
 */
public record GroupContext(
    String groupId, GroupConfigs configs, Supplier<Map<String, String>> overrides) {
  /** The current value for this group. */
  public <T> T value(GroupConfig<T> config) {
    return configs.value(config, overrides.get());
  }

  /** The same for a number, within the brokers' bounds. */
  public int number(GroupConfig<Integer> config) {
    return configs.number(config, overrides.get());
  }

  /** A setting that is the same for all groups. */
  public <T> T value(Setting<T> setting) {
    return configs.ofBrokers(setting);
  }
}
