/**
 * What a log knows of its producers: their epochs and last sequences, their open transactions, and
 * Kafka's snapshots of this state. It is a function of the log's batches, so all replicas have the
 * same.
 *
 * <p>Start reading at {@link dev.ritsem.broker.log.producer.ProducerStates}.
 */
@NullMarked
package dev.ritsem.broker.log.producer;

import org.jspecify.annotations.NullMarked;
