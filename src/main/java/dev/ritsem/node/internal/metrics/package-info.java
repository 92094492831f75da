/**
 * Metrics for Prometheus: those of this node, and those of the whole cluster with the offsets and
 * the lag of all groups.
 *
 * <p>Start reading at {@link dev.ritsem.node.internal.metrics.MetricsRoutes}.
 */
@NullMarked
package dev.ritsem.node.internal.metrics;

import org.jspecify.annotations.NullMarked;
