package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.record.GroupRecordFormat;
import dev.ritsem.broker.coordinator.group.record.RecordSchema;
import dev.ritsem.broker.coordinator.group.share.ShareGroup;
import dev.ritsem.broker.coordinator.group.streams.StreamsGroup;
import dev.ritsem.broker.coordinator.group.type.GroupConfig;
import dev.ritsem.broker.coordinator.group.type.GroupConfigs;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import java.util.List;

/** The types of groups. Settings, configs, records, metrics and groups follow from this list. */
public final class GroupTypes {
  public static final List<GroupType> ALL =
      List.of(ClassicGroup.TYPE, ConsumerGroup.TYPE, ShareGroup.TYPE, StreamsGroup.TYPE);

  /** The configs of single groups. */
  public static final List<GroupConfig<?>> CONFIGS =
      ALL.stream().flatMap(type -> type.configs().stream()).toList();

  /** The format of all events in {@code __consumer_offsets}. */
  public static final GroupRecordFormat RECORDS =
      new GroupRecordFormat(
          ALL.stream().<RecordSchema<?>>flatMap(type -> type.records().stream()).toList());

  private GroupTypes() {}

  /** The rules and values of the configs of groups, with these settings of the brokers. */
  public static GroupConfigs configs(Settings brokers) {
    return new GroupConfigs(ALL, () -> brokers);
  }
}
