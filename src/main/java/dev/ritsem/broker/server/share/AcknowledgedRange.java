package dev.ritsem.broker.server.share;

import java.util.List;

/**
 * A member's acknowledgement of consecutive records.
 *
 * @param types one for all records, or one for each
 */
public record AcknowledgedRange(long firstOffset, long lastOffset, List<AcknowledgeType> types) {
  public AcknowledgedRange {
    types = List.copyOf(types);
  }

  /** How many more ranges in flight it can cause at most. */
  int splitsMax() {
    int splits = 2;
    for (int i = 1; i < types.size(); i++) {
      splits += types.get(i) == types.get(i - 1) ? 0 : 1;
    }
    return splits;
  }

  AcknowledgeType typeOf(long offset) {
    return types.size() == 1 ? types.get(0) : types.get((int) (offset - firstOffset));
  }
}
