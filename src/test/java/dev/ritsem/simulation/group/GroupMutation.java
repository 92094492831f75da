package dev.ritsem.simulation.group;

/**
 * The hooks for breaking a rule on purpose, to test that an invariant detects it. Each subclass
 * breaks one rule.
 */
class GroupMutation {
  static final GroupMutation NONE = new GroupMutation();

  /** A coordinator answers. */
  <R> R response(R response) {
    return response;
  }

  /** How often it answers. */
  int answersOf(String what) {
    return 1;
  }

  /** How many of the committed appends the log of a new leader has. */
  int keptOf(int committed) {
    return committed;
  }

  /** Whether the log takes an append of a leader epoch that is over. */
  boolean takesOldLeaders() {
    return false;
  }

  /** Whether timers fire. */
  boolean hasTimers() {
    return true;
  }
}
