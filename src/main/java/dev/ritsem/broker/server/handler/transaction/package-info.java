/**
 * Requests of transactional producers and for their transactions.
 *
 * <p>Start reading at {@code EndTxnHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.transaction;

import org.jspecify.annotations.NullMarked;
