/**
 * The node's HTTP server. A feature of the node adds {@link dev.ritsem.broker.http.HttpRoute}s to
 * it: the console, metrics, health.
 *
 * <p>One event loop has all connections, and two threads at most prepare responses, so that HTTP
 * clients cannot hold up those of Kafka's protocol. Clients log in as they do at the node's
 * listeners.
 *
 * <p>Start reading at {@link dev.ritsem.broker.http.HttpRoute} and {@link
 * dev.ritsem.broker.http.HttpConnection}.
 */
@NullMarked
package dev.ritsem.broker.http;

import org.jspecify.annotations.NullMarked;
