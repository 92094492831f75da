package dev.ritsem.wire.calls;

import java.time.Duration;

/**
 * A failure of one of a node's actors, which is always a bug.
 *
 * @param ofNode whether the whole node was restarted, and not just the actor
 * @param ageMs how long ago it was
 */
public record Restart(String actor, boolean ofNode, long ageMs) {
  /** For how long a node reports a restart. */
  public static final Duration RECENT = Duration.ofHours(24);
}
