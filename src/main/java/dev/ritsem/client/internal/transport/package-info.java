/**
 * How a client reaches brokers: the {@link dev.ritsem.client.internal.transport.Transport} port and
 * its three kinds. Over TCP it speaks Kafka's protocol to any broker, on event loops or, for
 * programs that end after a few requests, on blocking sockets; in-process it hands the same request
 * objects to the node in this JVM, without a socket and without serialising them. Nothing here
 * knows what the requests mean.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.transport.Transport}.
 */
@NullMarked
package dev.ritsem.client.internal.transport;

import org.jspecify.annotations.NullMarked;
