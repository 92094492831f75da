package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;

/**
 * The classic protocol's half of a group, for the consumer protocol's half. All that the two do
 * with each other while a group changes its protocol goes through this interface.
 */
public interface ClassicSide {
  /** Whether the group uses the classic protocol at present. */
  boolean isPresent();

  /** Whether it has members or pending joins. */
  boolean hasMembers();

  /** The members as the other protocol would take them over; changes nothing. */
  GroupMigration migration();

  /**
   * Hands over its members and becomes empty: fails pending joins and syncs with
   * REBALANCE_IN_PROGRESS, cancels the timers, removes the group's record.
   */
  void migrateAway(StateMachineOutput<GroupEvent> output);

  /** Removes the record of a group without members. */
  void remove(StateMachineOutput<GroupEvent> output);

  /**
   * Takes members over as a stable group of their generation; their sessions start now.
   *
   * @param rebalance whether to start a rebalance at once, as when a member left
   */
  void takeOver(
      GroupMigration members, boolean rebalance, long nowMs, StateMachineOutput<GroupEvent> output);
}
