/**
 * A member of a share group (KIP-932): finds the coordinator, sends heartbeats, acquires records
 * from the leaders of its partitions as the stream demands them, and acknowledges them. It
 * processes responses and the time, and returns the requests to send; it uses no thread, socket or
 * stream.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.share.ShareConsumerCore}.
 */
@NullMarked
package dev.ritsem.client.internal.share;

import org.jspecify.annotations.NullMarked;
