package dev.ritsem.broker.metadata.quorum;

/**
 * The epoch and index of a log's last entry. Two logs with the same end are equal. The order is
 * that of Raft's elections: the greater end belongs to the more up-to-date log.
 */
record LogEnd(int epoch, long index) implements Comparable<LogEnd> {
  static final LogEnd EMPTY = new LogEnd(0, 0);

  /** After the end of an empty log, and before that of any other. */
  static final LogEnd NOT_EMPTY = new LogEnd(0, 1);

  static LogEnd of(QuorumEntry last) {
    return new LogEnd(last.epoch(), last.index());
  }

  boolean isBefore(LogEnd other) {
    return compareTo(other) < 0;
  }

  LogEnd max(LogEnd other) {
    return isBefore(other) ? other : this;
  }

  @Override
  public int compareTo(LogEnd other) {
    return epoch == other.epoch
        ? Long.compare(index, other.index)
        : Integer.compare(epoch, other.epoch);
  }

  @Override
  public String toString() {
    return "entry " + index + " of epoch " + epoch;
  }
}
