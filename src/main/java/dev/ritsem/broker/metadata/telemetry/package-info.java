/**
 * Subscriptions of client metrics (KIP-714): which metrics clients push to the brokers. {@code
 * server.telemetry} receives them.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.telemetry.ClientMetricsSubscription}.
 */
@NullMarked
package dev.ritsem.broker.metadata.telemetry;

import org.jspecify.annotations.NullMarked;
