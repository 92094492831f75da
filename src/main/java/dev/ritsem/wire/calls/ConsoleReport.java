package dev.ritsem.wire.calls;

import java.util.SortedMap;

/**
 * What the console of one broker tells those of the others.
 *
 * @param url where browsers find it
 * @param load of the broker
 * @param samples of the requested series, by the minute since the epoch
 */
public record ConsoleReport(String url, NodeLoad load, SortedMap<Long, Double> samples) {}
