package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.config.Setting;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A config of single groups.
 *
 * @param ofBrokers the broker setting that applies to groups without a value; null if the default
 *     of the config applies
 * @param lowest the broker setting that a group's value must reach; null without a bound
 * @param highest the broker setting that a group's value must not exceed; null without a bound
 */
public record GroupConfig<T>(
    Setting<T> setting,
    @Nullable Setting<T> ofBrokers,
    @Nullable Setting<Integer> lowest,
    @Nullable Setting<Integer> highest) {

  /** The default of a broker setting, and its lowest and highest value. */
  public record Range(int defaultValue, int lowest, int highest, boolean isDynamic) {
    public Range(int defaultValue, int lowest, int highest) {
      this(defaultValue, lowest, highest, false);
    }

    Range dynamic() {
      return new Range(defaultValue, lowest, highest, true);
    }

    static Range from(int lowest, int defaultValue) {
      return new Range(defaultValue, lowest, Integer.MAX_VALUE);
    }

    private Setting<Integer> declare(String name, String text, List<Setting<?>> declared) {
      Setting.Builder<Integer> setting =
          Setting.ofInt(name, defaultValue).atLeast(lowest).documentation(text);
      if (isDynamic) {
        setting = setting.dynamic();
      }
      return (highest == Integer.MAX_VALUE ? setting : setting.atMost(highest)).addTo(declared);
    }
  }

  /**
   * A config with a broker setting, and two more that bound the values of groups.
   *
   * @param kind of the groups, as it begins the config's name
   * @param brokers gets the broker settings
   */
  public static GroupConfig<Integer> bounded(
      String kind,
      String name,
      Range value,
      Range min,
      Range max,
      String documentation,
      List<Setting<?>> brokers) {
    Setting<Integer> ofGroups =
        Setting.ofInt(kind + "." + name)
            .atLeast(value.lowest())
            .documentation(documentation)
            .build();
    String prefix = "group." + kind + ".";
    return new GroupConfig<>(
        ofGroups,
        value.declare(prefix + name, documentation, brokers),
        min.declare(
            prefix + "min." + name, "Minimum " + ofGroups + " that a group may set.", brokers),
        max.declare(
            prefix + "max." + name, "Maximum " + ofGroups + " that a group may set.", brokers));
  }

  /**
   * A config and the broker setting that applies to groups without a value. Both have the same
   * rules.
   *
   * @param type of the groups
   * @param setting creates each of the two
   * @param highest null without a bound
   * @param brokers gets the broker setting
   */
  public static <T> GroupConfig<T> of(
      String type,
      String name,
      Function<String, Setting.Builder<T>> setting,
      @Nullable Setting<Integer> highest,
      List<Setting<?>> brokers) {
    return new GroupConfig<>(
        setting.apply(type + "." + name).build(),
        setting.apply("group." + type + "." + name).addTo(brokers),
        null,
        highest);
  }

  /** The same config with a broker setting that a group's value must reach. */
  public GroupConfig<T> atLeast(Setting<Integer> bound) {
    return new GroupConfig<>(setting, ofBrokers, bound, highest);
  }
}
