package dev.ritsem.wire.calls;

/**
 * What the balancer does, for operators.
 *
 * @param text a sentence without its full stop
 */
public record BalancerStatus(Phase phase, String text) {
  /** The phases of the balancer. */
  public enum Phase {
    OFF,
    PAUSED,
    /** Until the nodes have not changed for a while. */
    WAITING,
    PLANNING,
    MOVING,
    BALANCED,
    /** Something should move and cannot. */
    STUCK
  }
}
