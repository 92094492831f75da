/**
 * Receives the metrics that clients push (KIP-714) and keeps the newest values for Prometheus.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.telemetry.ClientMetricsSubscriptions}.
 */
@NullMarked
package dev.ritsem.broker.server.telemetry;

import org.jspecify.annotations.NullMarked;
