package dev.ritsem.broker.coordinator.group.streams;

/**
 * A condition of a streams group that its members and their users should know. Not an error: the
 * member stays in the group.
 */
public record StreamsStatus(Code code, String detail) {
  /** The conditions, with their numbers on the wire. */
  public enum Code {
    /** The member's topology is older than the group's. */
    STALE_TOPOLOGY(0),
    MISSING_SOURCE_TOPICS(1),
    INCORRECTLY_PARTITIONED_TOPICS(2),
    MISSING_INTERNAL_TOPICS(3),
    /** A member requested the end of the whole application. */
    SHUTDOWN_APPLICATION(4),
    /** The assignment is computed later, when more members may have joined. */
    ASSIGNMENT_DELAYED(5),
    /** The member lacks a tag that the placement of standby tasks needs. */
    MISSING_CLIENT_TAGS(6);

    private final byte number;

    Code(int number) {
      this.number = (byte) number;
    }

    public byte number() {
      return number;
    }
  }
}
