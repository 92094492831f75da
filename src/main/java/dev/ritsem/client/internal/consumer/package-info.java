/**
 * The consumer's core: resolves start and end offsets, fetches up to the available credit, and
 * iterates over the records. It processes responses and the time, and returns the requests to send;
 * it uses no thread, socket or stream.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.consumer.FetchCore}.
 */
@NullMarked
package dev.ritsem.client.internal.consumer;

import org.jspecify.annotations.NullMarked;
