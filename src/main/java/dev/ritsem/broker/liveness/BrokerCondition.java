package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import java.util.Set;

/**
 * What a broker says in its heartbeats about its own progress, and that of the brokers that it
 * fetches from.
 *
 * @param loopDelayMs how long its slowest event loop takes to run a task
 * @param diskDelayMs how long its slowest disk takes to write and flush a block
 * @param isFull whether a log directory refuses records
 * @param unreachable brokers that it fails to connect to
 * @param room its memory for metadata and replicas
 * @param steadyMs for how long it has reported the same symptoms, see {@link SymptomHistory}
 */
public record BrokerCondition(
    int loopDelayMs,
    int diskDelayMs,
    boolean isFull,
    Set<BrokerId> unreachable,
    NodeRoom room,
    int steadyMs) {
  public static final BrokerCondition WELL =
      new BrokerCondition(0, 0, false, Set.of(), NodeRoom.UNLIMITED);

  /** A broker that misses more is itself cut off. */
  static final int UNREACHABLE_MAX = 32;

  public BrokerCondition {
    unreachable = unreachable.size() > UNREACHABLE_MAX ? Set.of() : Set.copyOf(unreachable);
  }

  /** A measurement, without its history. */
  public BrokerCondition(
      int loopDelayMs, int diskDelayMs, boolean isFull, Set<BrokerId> unreachable, NodeRoom room) {
    this(loopDelayMs, diskDelayMs, isFull, unreachable, room, 0);
  }

  BrokerCondition steadyFor(int ms) {
    return new BrokerCondition(loopDelayMs, diskDelayMs, isFull, unreachable, room, ms);
  }

  int delayMs() {
    return Math.max(loopDelayMs, diskDelayMs);
  }
}
