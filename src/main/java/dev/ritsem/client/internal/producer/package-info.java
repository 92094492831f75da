/**
 * The producer's core: assigns records to partitions, collects them in batches, and stores each
 * batch once and in order, also when requests fail or responses are lost. It processes records,
 * responses and the time, and returns the requests to send; it uses no thread, socket or stream.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.producer.ProducerCore}.
 */
@NullMarked
package dev.ritsem.client.internal.producer;

import org.jspecify.annotations.NullMarked;
