/**
 * Kafka Connect beside a cluster: its libraries and plugins from Maven repositories, and the
 * settings of a worker. Connect itself is Apache Kafka's, unchanged, in a process of its own.
 *
 * <p>May use: the client layer. Start reading at {@link dev.ritsem.connect.ConnectDirectory}.
 */
@NullMarked
package dev.ritsem.connect;

import org.jspecify.annotations.NullMarked;
