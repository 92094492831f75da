/**
 * One segment of a log: its file, its indexes, and the search for a position in it. Start reading
 * at {@link dev.ritsem.broker.log.segment.Segment}.
 */
@NullMarked
package dev.ritsem.broker.log.segment;

import org.jspecify.annotations.NullMarked;
