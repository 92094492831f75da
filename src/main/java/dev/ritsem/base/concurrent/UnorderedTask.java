package dev.ritsem.base.concurrent;

import java.time.Duration;

/**
 * A task that a busy event loop may run after later ones, such as the turn of an actor. One that
 * has more to do than fits into a {@link #SLICE} ends by queueing an equal task.
 */
public interface UnorderedTask extends Runnable {
  /** A task begins no further work after so much time. */
  Duration SLICE = Duration.ofMillis(1);

  /** Tasks that have to wait take turns by the prefixes of this: see {@link PrefixTurns}. */
  String name();
}
