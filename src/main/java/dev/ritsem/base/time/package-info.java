/**
 * Clocks, timers and backoff, which are passed in so that a test or a simulation can replace them.
 * Start reading at {@link dev.ritsem.base.time.Clock}.
 */
@NullMarked
package dev.ritsem.base.time;

import org.jspecify.annotations.NullMarked;
