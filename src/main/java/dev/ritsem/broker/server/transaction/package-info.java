/**
 * The requests between brokers that transactions need, on the sender's side:
 *
 * <ul>
 *   <li>WriteTxnMarkers, from the coordinator of a transaction to the leaders of its partitions
 *       ({@link dev.ritsem.broker.server.transaction.WriteTxnMarkersSender});
 *   <li>AddPartitionsToTxn, from the leader of a partition to the coordinator ({@link
 *       dev.ritsem.broker.server.transaction.AddPartitionsToTxnSender}).
 * </ul>
 *
 * <p>The receiver's side is in {@code server.handler}. Start reading at these two classes; {@link
 * dev.ritsem.broker.server.transaction.MarkerCore} decides what is sent when.
 */
@NullMarked
package dev.ritsem.broker.server.transaction;

import org.jspecify.annotations.NullMarked;
