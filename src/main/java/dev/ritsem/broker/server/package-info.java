/**
 * Listeners, and the path of a request from its frame to the handler of its API and of the response
 * back, in order. Each API has a class in {@code handler}.
 *
 * <p>A connection belongs to one event loop. Frames are decoded and handled there; responses may
 * come from any thread. Nothing on a loop may block.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.SocketServer} and {@link
 * dev.ritsem.broker.server.RequestDispatcher}.
 */
@NullMarked
package dev.ritsem.broker.server;

import org.jspecify.annotations.NullMarked;
