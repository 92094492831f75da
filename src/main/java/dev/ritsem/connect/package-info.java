/**
 * Kafka Connect beside a cluster: its libraries and plugins from Maven repositories, the settings
 * of a worker, and the REST API of a running one. Connect itself is Apache Kafka's, unchanged, in a
 * process of its own.
 *
 * <p>Uses no other package. Start reading at {@link dev.ritsem.connect.ConnectDirectory} and {@link
 * dev.ritsem.connectclient.ConnectRest}.
 */
@NullMarked
package dev.ritsem.connect;

import org.jspecify.annotations.NullMarked;
