package dev.ritsem.broker.coordinator.group.streams;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configs of one streams group, its own or those of the brokers.
 *
 * @param standbyReplicas copies of each stateful task besides the active one
 * @param initialDelayMs how long the first assignment waits for more members
 * @param assignmentIntervalMs the shortest time between two assignments
 * @param rackTags client tags in which the copies of a task should differ
 * @param warmupReplicas how many tasks are restored at a time before they move
 * @param recoveryLagMax how many records a restored task may lack when it moves
 * @param taskOffsetIntervalMs how often members report the positions of their changelogs
 */
public record StreamsGroupOptions(
    int standbyReplicas,
    int initialDelayMs,
    int assignmentIntervalMs,
    List<String> rackTags,
    int warmupReplicas,
    int recoveryLagMax,
    int taskOffsetIntervalMs) {
  public StreamsGroupOptions {
    rackTags = List.copyOf(rackTags);
  }

  /** The options that assignments depend on, as they are logged. */
  SortedMap<String, String> assignmentConfigs() {
    SortedMap<String, String> configs = new TreeMap<>();
    configs.put("num.standby.replicas", Integer.toString(standbyReplicas));
    if (!rackTags.isEmpty()) {
      configs.put("rack.aware.assignment.tags", String.join(",", rackTags));
    }
    return configs;
  }
}
