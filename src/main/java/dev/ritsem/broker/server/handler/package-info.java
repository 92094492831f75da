/**
 * The {@link dev.ritsem.broker.server.RequestHandler} of each API of the wire protocol: it turns
 * the request message into calls of the broker's parts, and their results into the response
 * message. Handlers are shared by all connections and are called on their event loops. They stand
 * in a sub-package for each subject; here is what several subjects share.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.RequestHandler}, then at {@code
 * record.ProduceHandler} and {@code record.FetchHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler;

import org.jspecify.annotations.NullMarked;
