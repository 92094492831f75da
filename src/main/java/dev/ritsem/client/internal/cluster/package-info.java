/**
 * The parts that all client cores share: the cluster metadata and its refresh, outgoing requests,
 * and the pauses between attempts.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.cluster.ClientCore}.
 */
@NullMarked
package dev.ritsem.client.internal.cluster;

import org.jspecify.annotations.NullMarked;
