package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.coordinator.group.type.GroupConfig.Range;
import java.util.List;

/**
 * The session timeout and the heartbeat interval of the members of groups with epochs. Each type of
 * group has its own settings for them.
 */
public record MemberIntervals(
    GroupConfig<Integer> sessionTimeout, GroupConfig<Integer> heartbeatInterval) {

  /**
   * Declares the settings of a type of group.
   *
   * @param brokers gets the broker settings
   */
  public static MemberIntervals of(String type, List<Setting<?>> brokers) {
    return new MemberIntervals(
        GroupConfig.bounded(
            type,
            "session.timeout.ms",
            Range.from(1, 45_000),
            Range.from(1, 45_000),
            Range.from(1, 60_000),
            "Session timeout in the %s protocol: a member without a heartbeat for this time is removed."
                .formatted(type),
            brokers),
        GroupConfig.bounded(
            type,
            "heartbeat.interval.ms",
            Range.from(1, 5_000),
            Range.from(1, 5_000),
            Range.from(1, 15_000),
            "How often members send a heartbeat in the %s protocol while the group is stable."
                .formatted(type),
            brokers));
  }

  /** Declares the minimum time between two assignments. */
  public static GroupConfig<Integer> assignmentInterval(
      String type, int defaultMs, List<Setting<?>> brokers) {
    return GroupConfig.bounded(
        type,
        "assignment.interval.ms",
        Range.from(0, defaultMs).dynamic(),
        Range.from(0, 0),
        Range.from(0, 15_000),
        "Minimum time between two assignments of a %s group.".formatted(type),
        brokers);
  }
}
