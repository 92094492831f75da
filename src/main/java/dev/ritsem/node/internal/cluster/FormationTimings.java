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
 * @param survivorMs how long a running voter may take to reach a new process, which drops its
 *     messages until their next handshake
 */
record FormationTimings(long greetMs, long freshMs, long voteMs, long joinMs, long survivorMs) {
  static final FormationTimings DEFAULT = new FormationTimings(150, 6_000, 6_000, 1_000, 2_500);

  /** How long the candidate counts a vote after its request. */
  long countedMs() {
    return voteMs / 2;
  }
}
