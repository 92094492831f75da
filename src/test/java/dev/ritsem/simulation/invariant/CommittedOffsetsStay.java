package dev.ritsem.simulation.invariant;

import java.util.HashMap;
import java.util.Map;

/**
 * A group's offset is one that its client has sent, and never goes back once it was acknowledged or
 * read.
 */
public final class CommittedOffsetsStay implements Invariant {
  private static final long NONE = -1;

  private final Map<String, Long> sent = new HashMap<>();
  private final Map<String, Long> promised = new HashMap<>();

  @Override
  public void offsetSent(String group, long offset) {
    sent.put(group, offset);
  }

  @Override
  public void offsetCommitted(String group, long offset) {
    promised.put(group, offset);
  }

  @Override
  public void offsetFetched(String group, long offset) {
    long lowest = promised.getOrDefault(group, NONE);
    long highest = sent.getOrDefault(group, NONE);
    if (offset < lowest || offset > highest) {
      throw new Violation(
          CommittedOffsetsStay.class,
          "%s has offset %d; %d was committed, and %d was sent last"
              .formatted(group, offset, lowest, highest));
    }
    promised.put(group, offset);
  }
}
