package dev.ritsem.client.internal.metrics;

import java.util.List;

/**
 * The identity of a meter. Streams with equal keys share the meter.
 *
 * @param groupId "none" for a stream without a group
 * @param tags further tags, as alternating names and values
 */
record MeterKey(StreamMetric metric, String clientId, String groupId, List<String> tags) {}
