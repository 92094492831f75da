package dev.ritsem.broker.coordinator.group.classic;

import java.util.EnumSet;
import java.util.Set;

/**
 * The states of a classic group. Kafka's state Dead is missing, because a removed group has no
 * state here.
 */
enum ClassicGroupState {
  /** No members; there may be offsets. */
  EMPTY("Empty"),
  /** All members have to join again after a change. */
  PREPARING_REBALANCE("PreparingRebalance"),
  /** All members have joined; the leader computes the assignment. */
  COMPLETING_REBALANCE("CompletingRebalance"),
  /** Each member has its assignment or can request it. */
  STABLE("Stable");

  private final String text;

  ClassicGroupState(String text) {
    this.text = text;
  }

  /** Kafka's name of the state. */
  String text() {
    return text;
  }

  /** The allowed next states. */
  Set<ClassicGroupState> next() {
    return switch (this) {
      case EMPTY -> EnumSet.of(PREPARING_REBALANCE);
      case PREPARING_REBALANCE -> EnumSet.of(COMPLETING_REBALANCE, EMPTY);
      case COMPLETING_REBALANCE -> EnumSet.of(STABLE, PREPARING_REBALANCE);
      case STABLE -> EnumSet.of(PREPARING_REBALANCE);
    };
  }
}
