package dev.ritsem.calls;

import java.util.Collections;
import java.util.SortedMap;

/**
 * What the console of one broker tells those of the others.
 *
 * @param url where browsers find it; empty if the broker serves none
 * @param samples of the requested series, by the minute since the epoch
 */
public record ConsoleReport(String url, SortedMap<Long, Double> samples) {

  /** For brokers without a console. */
  public static final ConsoleReport NONE = new ConsoleReport("", Collections.emptySortedMap());
}
