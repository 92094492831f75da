package dev.ritsem.broker.coordinator.group.consumer;

/** The reconciliation state of a member, with its number in records. */
enum MemberState {
  /** It has its whole target assignment. */
  STABLE(0),
  /** It has to revoke partitions and has not confirmed it. */
  UNREVOKED_PARTITIONS(1),
  /** It waits for partitions that other members have not released yet. */
  UNRELEASED_PARTITIONS(2),
  /** Written by a newer version: the member has to rejoin. */
  UNKNOWN(127);

  private final byte number;

  MemberState(int number) {
    this.number = (byte) number;
  }

  byte number() {
    return number;
  }

  static MemberState of(byte number) {
    for (MemberState state : values()) {
      if (state.number == number) {
        return state;
      }
    }
    return UNKNOWN;
  }
}
