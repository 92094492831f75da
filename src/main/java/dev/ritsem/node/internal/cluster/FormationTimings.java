package dev.ritsem.node.internal.cluster;

/**
 * The timings of cluster formation. A response on a busy machine can take seconds: if announcements
 * and votes expired sooner, such nodes would never agree.
 *
 * @param greetMs shortest interval of greetings outside a cluster
 * @param freshMs how long an announcement is valid
 * @param voteMs how long a vote is valid for the voter; the candidate counts it for a shorter time,
 *     because clocks drift
 * @param joinMs retry interval of a join, and how long a new member stays whatever it sees
 */
record FormationTimings(long greetMs, long freshMs, long voteMs, long joinMs) {
  static final FormationTimings DEFAULT = new FormationTimings(150, 6_000, 6_000, 1_000);

  /** How long the candidate counts a vote after its request. */
  long countedMs() {
    return voteMs / 2;
  }
}
