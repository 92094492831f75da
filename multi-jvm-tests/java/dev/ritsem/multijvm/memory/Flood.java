package dev.ritsem.multijvm.memory;

import java.io.IOException;

/**
 * An expensive request that is repeated.
 *
 * @param fills whether it must reach a limit of the budget. If it does not, the test would pass for
 *     a request that the node has refused for a mistake
 */
record Flood(String name, boolean fills, int stepsMin, Step step) {
  /** One repetition. */
  interface Step {
    /** A node that defends itself may close the connection. */
    void run(Attacker attacker) throws IOException;
  }

  static Flood filling(String name, Step step) {
    return new Flood(name, true, 1, step);
  }

  /** One that a limit of its own may stop first, or that fills the budget too slowly for a test. */
  static Flood of(String name, Step step) {
    return new Flood(name, false, 1, step);
  }

  /** One that leaves something behind too slowly to show it in a few seconds. */
  static Flood times(int stepsMin, String name, Step step) {
    return new Flood(name, false, stepsMin, step);
  }

  @Override
  public String toString() {
    return name;
  }
}
