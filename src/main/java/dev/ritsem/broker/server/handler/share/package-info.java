/**
 * Requests of share consumers for records, and of brokers for the state of share groups.
 *
 * <p>Start reading at {@code ShareFetchOperation}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.share;

import org.jspecify.annotations.NullMarked;
