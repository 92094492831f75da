/**
 * Thread pools, and the handling of futures and their failures. Start reading at {@link
 * dev.ritsem.base.concurrent.IdleThreads}.
 */
@NullMarked
package dev.ritsem.base.concurrent;

import org.jspecify.annotations.NullMarked;
