package dev.ritsem.broker.coordinator;

/** A record of a coordinator is intact, but its content prevents every load of the partition. */
final class UnreadableRecord extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnreadableRecord(long offset, RuntimeException cause) {
    super("the record at offset " + offset + " cannot be loaded", cause);
  }
}
