package dev.ritsem.broker.server.handler;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroupSettings;
import dev.ritsem.broker.coordinator.group.type.GroupConfig;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSetting.Candidate;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsSubscription;
import dev.ritsem.wire.protocol.WireConfigSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/**
 * The effective configs of a topic, a group or this broker, with the source and documentation of
 * each value: the content of DescribeConfigs, and of the configs in CreateTopics responses.
 */
public final class ConfigDescriptions {
  private final EffectiveSettings effective;
  private final Settings settings;
  private final List<Setting<?>> declared;

  /**
   * @param effective settings of this node
   * @param declared every setting that this node knows
   */
  public ConfigDescriptions(EffectiveSettings effective, Collection<Setting<?>> declared) {
    this.effective = effective;
    this.settings = effective.atStart();
    Map<String, Setting<?>> byName = new LinkedHashMap<>();
    declared.forEach(setting -> byName.put(setting.name(), setting));
    // Settings of single listeners are not declared under their full names.
    settings.given().forEach(setting -> byName.putIfAbsent(setting.name(), setting));
    this.declared = List.copyOf(byName.values());
  }

  /**
   * One config.
   *
   * @param value null if there is none, or if it must not be shown
   * @param readOnly whether it takes a restart to change it
   * @param synonyms what could be in force, the one that is first
   */
  public record Described(
      String name,
      @Nullable String value,
      WireConfigSource source,
      boolean readOnly,
      boolean sensitive,
      ConfigType type,
      String documentation,
      List<Synonym> synonyms) {}

  /** A value that is effective, or would be without those before it. */
  public record Synonym(String name, @Nullable String value, WireConfigSource source) {}

  /** Every config of a topic with these overrides. */
  public List<Described> topic(Map<String, String> overrides) {
    List<Described> described = new ArrayList<>();
    for (TopicSetting<?> setting : TopicSettings.all()) {
      described.add(topicConfig(setting, overrides));
    }
    if (overrides.containsKey(TopicSettings.INTERNAL_SEGMENT_BYTES.name())) {
      described.add(topicConfig(TopicSettings.INTERNAL_SEGMENT_BYTES, overrides));
    }
    return described;
  }

  /** Every config of a group with these overrides. */
  public List<Described> group(Map<String, String> overrides) {
    return GroupTypes.CONFIGS.stream()
        .filter(config ->
            !StreamsGroupSettings.UNLISTED.contains(config)
                || overrides.containsKey(config.setting().name()))
        .map(config -> groupConfig(config, overrides))
        .toList();
  }

  /** Every config of this broker. */
  public List<Described> broker() {
    List<Described> described = new ArrayList<>();
    for (Setting<?> setting : declared) {
      described.add(brokerConfig(setting));
    }
    Set<String> names = declared.stream().map(Setting::name).collect(Collectors.toSet());
    for (Setting<?> setting : effective.dynamic().all()) {
      List<Synonym> values = dynamicValues(setting.name());
      if (!names.contains(setting.name()) && !values.isEmpty()) {
        described.add(described(setting, values));
      }
    }
    return described;
  }

  /** The dynamic defaults of all brokers. */
  public List<Described> ofAllBrokers() {
    Map<String, String> values = effective.ofAllBrokers();
    return effective.dynamic().all().stream()
        .filter(setting -> values.containsKey(setting.name()))
        .map(setting ->
            described(
                setting,
                List.of(
                    new Synonym(
                        setting.name(),
                        shown(setting.name(), values.get(setting.name())),
                        WireConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG))))
        .toList();
  }

  /** What the metadata has for this broker and for all, in the order in which it counts. */
  private List<Synonym> dynamicValues(String name) {
    List<Synonym> values = new ArrayList<>();
    String own = effective.ofThisBroker().get(name);
    if (own != null) {
      values.add(new Synonym(name, shown(name, own), WireConfigSource.DYNAMIC_BROKER_CONFIG));
    }
    String ofAll = effective.ofAllBrokers().get(name);
    if (ofAll != null) {
      values.add(
          new Synonym(name, shown(name, ofAll), WireConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
    }
    return values;
  }

  /** The value of a dynamic setting, or null if it is secret. */
  private @Nullable String shown(String name, @Nullable String value) {
    Setting<?> setting = effective.dynamic().find(name);
    return setting != null && setting.type() == Setting.Type.PASSWORD ? null : value;
  }

  /** Every config of a subscription of client metrics. */
  public static List<Described> clientMetrics(Map<String, String> configs) {
    return ClientMetricsSubscription.DEFAULTS.keySet().stream()
        .sorted()
        .map(key ->
            new Described(
                key,
                configs.getOrDefault(key, ClientMetricsSubscription.DEFAULTS.get(key)),
                configs.containsKey(key)
                    ? WireConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG
                    : WireConfigSource.DEFAULT_CONFIG,
                false,
                false,
                key.equals(ClientMetricsSubscription.INTERVAL_MS)
                    ? ConfigType.INT
                    : ConfigType.LIST,
                "",
                configs.containsKey(key)
                    ? List.of(
                        new Synonym(
                            key, configs.get(key), WireConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG))
                    : List.of()))
        .toList();
  }

  private Described groupConfig(GroupConfig<?> config, Map<String, String> overrides) {
    Setting<?> setting = config.setting();
    List<Synonym> synonyms = new ArrayList<>();
    String own = overrides.get(setting.name());
    if (own != null) {
      synonyms.add(new Synonym(setting.name(), own, WireConfigSource.DYNAMIC_GROUP_CONFIG));
    }
    Setting<?> ofBrokers = config.ofBrokers();
    if (ofBrokers == null) {
      synonyms.add(
          new Synonym(
              setting.name(),
              String.valueOf(setting.defaultValue()),
              WireConfigSource.DEFAULT_CONFIG));
    } else {
      synonyms.addAll(brokerConfig(ofBrokers).synonyms());
    }
    return new Described(
        setting.name(),
        synonyms.get(0).value(),
        synonyms.get(0).source(),
        false,
        false,
        type(setting),
        setting.documentation(),
        synonyms);
  }

  private <T> Described topicConfig(TopicSetting<T> setting, Map<String, String> overrides) {
    List<Synonym> synonyms = new ArrayList<>();
    for (Candidate candidate : setting.candidates(overrides, settings)) {
      synonyms.add(synonym(candidate));
    }
    int ofTopic = overrides.containsKey(setting.name()) ? 1 : 0;
    synonyms.addAll(
        ofTopic, setting.brokerNames().flatMap(name -> dynamicValues(name).stream()).toList());
    return new Described(
        setting.name(),
        setting.setting().write(setting.inForce(overrides, effective.get())),
        synonyms.isEmpty() ? WireConfigSource.DEFAULT_CONFIG : synonyms.get(0).source(),
        false,
        false,
        type(setting.setting()),
        setting.setting().documentation(),
        synonyms);
  }

  private static Synonym synonym(Candidate candidate) {
    WireConfigSource source =
        switch (candidate.source()) {
          case TOPIC -> WireConfigSource.DYNAMIC_TOPIC_CONFIG;
          case BROKER -> WireConfigSource.STATIC_BROKER_CONFIG;
          case DEFAULT -> WireConfigSource.DEFAULT_CONFIG;
        };
    return new Synonym(candidate.name(), candidate.value(), source);
  }

  private <T> Described brokerConfig(Setting<T> setting) {
    boolean sensitive = setting.type() == Setting.Type.PASSWORD;
    List<Synonym> synonyms = dynamicValues(setting.name());
    if (settings.isGiven(setting)) {
      String given = sensitive ? null : setting.write(settings.get(setting));
      synonyms.add(new Synonym(setting.name(), given, WireConfigSource.STATIC_BROKER_CONFIG));
    }
    T defaultValue = setting.defaultValue();
    if (defaultValue != null) {
      String text = sensitive ? null : setting.write(defaultValue);
      synonyms.add(new Synonym(setting.name(), text, WireConfigSource.DEFAULT_CONFIG));
    }
    return described(setting, synonyms);
  }

  private Described described(Setting<?> setting, List<Synonym> synonyms) {
    return new Described(
        setting.name(),
        synonyms.isEmpty() ? null : synonyms.get(0).value(),
        synonyms.isEmpty() ? WireConfigSource.DEFAULT_CONFIG : synonyms.get(0).source(),
        effective.dynamic().find(setting.name()) == null,
        setting.type() == Setting.Type.PASSWORD,
        type(setting),
        setting.documentation(),
        synonyms);
  }

  private static ConfigType type(Setting<?> setting) {
    return switch (setting.type()) {
      case BOOLEAN -> ConfigType.BOOLEAN;
      case STRING -> ConfigType.STRING;
      case PASSWORD -> ConfigType.PASSWORD;
      case INT -> ConfigType.INT;
      case LONG -> ConfigType.LONG;
      case DOUBLE -> ConfigType.DOUBLE;
      case LIST -> ConfigType.LIST;
    };
  }
}
