/**
 * Event time: the order in which a task processes its inputs, and the watermarks that tasks send
 * each other. Start reading at {@link dev.ritsem.client.internal.time.EventTime}.
 */
@NullMarked
package dev.ritsem.client.internal.time;

import org.jspecify.annotations.NullMarked;
