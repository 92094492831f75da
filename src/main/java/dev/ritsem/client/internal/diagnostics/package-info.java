/**
 * Answers operators' questions about a cluster, and moves its replicas: is it healthy, why does a
 * partition lack replicas, which groups are behind. Services and commands reach this code through
 * {@code Admin} and {@code ClusterMonitor}.
 *
 * <p>Everything goes through Kafka's protocol and Ritsem's own calls, so it works from inside a
 * node and from outside. Classes that check have neither threads nor I/O.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.diagnostics.ClusterMonitor} and {@link
 * dev.ritsem.client.admin.Health}.
 */
@NullMarked
package dev.ritsem.client.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
