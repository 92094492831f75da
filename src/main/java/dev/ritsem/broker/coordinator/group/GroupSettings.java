package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.coordinator.CoordinatorTopicSettings;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupSettings;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupSettings;
import dev.ritsem.broker.coordinator.group.offset.OffsetSettings;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroup;
import dev.ritsem.broker.coordinator.group.type.GroupConfigs;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Settings of groups and committed offsets.
 *
 * @param configs the values of single groups
 * @param rebalanceProtocols the enabled group protocols
 */
public record GroupSettings(
    OffsetSettings offsets,
    ClassicGroupSettings classic,
    ConsumerGroupSettings consumer,
    GroupConfigs configs,
    List<String> rebalanceProtocols) {
  /** The topic of groups and committed offsets. */
  public static final CoordinatorTopicSettings TOPIC =
      new CoordinatorTopicSettings(
          SystemTopics.CONSUMER_OFFSETS,
          "offsets.topic.",
          "offsets.",
          "committed offsets",
          false,
          Map.of("cleanup.policy", "compact", "compression.type", "producer"));

  public static final Setting<List<String>> REBALANCE_PROTOCOLS =
      Setting.ofList(
              "group.coordinator.rebalance.protocols", List.of("classic", "consumer", "streams"))
          .oneOf("classic", "consumer", "share", "streams")
          .rule("a list that includes classic", names -> names.contains("classic"))
          .documentation(
              "The enabled group protocols. Share groups are controlled by the share.version"
                  + " feature instead.")
          .build();

  public static final Setting<Integer> COORDINATOR_THREADS =
      Setting.ofInt("group.coordinator.threads", 4)
          .atLeast(1)
          .documentation("Threads of the group coordinator.")
          .withoutEffect("coordinators have no dedicated threads")
          .build();

  public static final Setting<Integer> APPEND_LINGER_MS =
      Setting.ofInt("group.coordinator.append.linger.ms", -1)
          .atLeast(-1)
          .documentation("How long a coordinator collects records before it appends them.")
          .withoutEffect("records that arrive during an append are batched into the next append")
          .build();

  public GroupSettings {
    rebalanceProtocols = List.copyOf(rebalanceProtocols);
  }

  /** All settings of the group coordinator, under one heading. */
  public static SettingsCatalogue.Section section() {
    return new SettingsCatalogue.Section(
        "Consumer groups and committed offsets",
        "",
        Stream.of(
                Stream.of(TOPIC.all(), OffsetSettings.ALL),
                GroupTypes.ALL.stream().map(GroupType::settings),
                Stream.of(
                    List.<Setting<?>>of(
                        REBALANCE_PROTOCOLS, COORDINATOR_THREADS, APPEND_LINGER_MS)))
            .flatMap(lists -> lists)
            .<Setting<?>>flatMap(List::stream)
            .toList());
  }

  public static GroupSettings of(Settings settings) {
    return following(() -> settings);
  }

  /** Settings whose group configs follow the node's dynamic configs. */
  public static GroupSettings following(Supplier<Settings> effective) {
    Settings settings = effective.get();
    return new GroupSettings(
        OffsetSettings.of(settings),
        ClassicGroupSettings.of(settings),
        ConsumerGroupSettings.of(settings),
        new GroupConfigs(GroupTypes.ALL, effective),
        settings.get(REBALANCE_PROTOCOLS));
  }

  /** Whether the consumer protocol is enabled. */
  public boolean servesConsumerProtocol() {
    return rebalanceProtocols.contains(ConsumerGroup.TYPE.text());
  }

  /** Whether streams groups are enabled. */
  public boolean servesStreamsGroups() {
    return rebalanceProtocols.contains(StreamsGroup.TYPE.text());
  }
}
