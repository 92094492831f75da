package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.time.Cut;

/** A batch fires more timers than fit in a transaction, and must be run again with less input. */
final class TooManyTimers extends RuntimeException {
  private static final long serialVersionUID = 1L;

  final transient Cut shorter;

  TooManyTimers(Cut shorter) {
    super(null, null, false, false);
    this.shorter = shorter;
  }
}
