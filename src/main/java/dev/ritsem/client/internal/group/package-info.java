/**
 * A member of a consumer group: finds the coordinator, sends heartbeats of the consumer protocol
 * (KIP-848), takes over and releases partitions, finds their start offsets, and commits offsets. It
 * processes responses and the time, and returns the requests to send; it uses no thread, socket or
 * stream.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.group.GroupConsumerCore}.
 */
@NullMarked
package dev.ritsem.client.internal.group;

import org.jspecify.annotations.NullMarked;
