/**
 * Counters, gauges and histograms of a node. {@link dev.ritsem.broker.metrics.Metrics} holds them
 * and needs only the JDK; {@link dev.ritsem.broker.metrics.MetricTable} describes those of many
 * things of one kind. {@link dev.ritsem.broker.metrics.JmxMetrics} shows them under Kafka's names,
 * {@link dev.ritsem.broker.metrics.PrometheusText} in Prometheus's format, and {@link
 * dev.ritsem.broker.metrics.MicrometerMetrics} in a registry of the program that embeds the node.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metrics.Metrics}.
 */
@NullMarked
package dev.ritsem.broker.metrics;

import org.jspecify.annotations.NullMarked;
