package dev.ritsem.wire.calls;

import org.jspecify.annotations.Nullable;

/**
 * What a node runs, and how busy it has been in about the last minute.
 *
 * @param startedMs since the epoch
 * @param bytesInPerSecond from producers
 * @param bytesOutPerSecond to consumers
 * @param produceMs the 99th percentile of the time for a produce request; null without requests
 */
public record NodeLoad(
    String version,
    long startedMs,
    double bytesInPerSecond,
    double bytesOutPerSecond,
    @Nullable Double produceMs) {}
