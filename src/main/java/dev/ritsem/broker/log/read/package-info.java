/**
 * Reads by offset and by time, from an immutable view of a log and on any thread. Start reading at
 * {@link dev.ritsem.broker.log.read.LogView}.
 */
@NullMarked
package dev.ritsem.broker.log.read;

import org.jspecify.annotations.NullMarked;
