/**
 * A transactional producer: its transactional id fences earlier producers of the same name, records
 * and offsets are committed together or not at all, and a failed transaction is aborted. It uses
 * both transaction protocols (KIP-98, and KIP-890 where the cluster has finalised {@code
 * transaction.version} 2) and commits offsets as a member of the consumer group (KIP-447). It
 * processes responses and the time, and returns the requests to send; it uses no thread, socket or
 * stream.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.transaction.TransactionalProducerCore}.
 */
@NullMarked
package dev.ritsem.client.internal.transaction;

import org.jspecify.annotations.NullMarked;
