/**
 * Requests for records: produce, fetch, offsets of times and epochs, deletion up to an offset.
 *
 * <p>Start reading at {@code FetchOperation}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.record;

import org.jspecify.annotations.NullMarked;
