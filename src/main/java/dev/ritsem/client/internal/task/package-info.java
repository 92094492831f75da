/**
 * The runtime of stateful streams. Start reading at {@link
 * dev.ritsem.client.internal.task.TaskCore}.
 */
@NullMarked
package dev.ritsem.client.internal.task;

import org.jspecify.annotations.NullMarked;
