/**
 * Kafka Connect beside a cluster: its libraries and plugins from Maven repositories, and the
 * settings of a worker. Connect itself is Apache Kafka's, unchanged, in a process of its own.
 *
 * <p>Start reading at {@link dev.ritsem.tool.connect.ConnectDirectory}.
 */
@NullMarked
package dev.ritsem.tool.connect;

import org.jspecify.annotations.NullMarked;
