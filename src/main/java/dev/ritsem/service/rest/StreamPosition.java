package dev.ritsem.service.rest;

import dev.ritsem.broker.http.HttpException;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How far a client has read a topic: the next offset of each partition. As a text, for example
 * {@code 0:17,1:4}, it is the id of an event, which browsers send back after a broken connection.
 * Not thread-safe.
 */
final class StreamPosition {
  /** Each event has the whole position. */
  static final int PARTITIONS_MAX = 100;

  private final SortedMap<Integer, Long> offsets;

  StreamPosition(SortedMap<Integer, Long> offsets) {
    this.offsets = new TreeMap<>(offsets);
  }

  /** By partition. */
  SortedMap<Integer, Long> offsets() {
    return Collections.unmodifiableSortedMap(offsets);
  }

  /**
   * Reads a text.
   *
   * @throws HttpException if it is none of ours
   */
  static StreamPosition parse(String text) {
    SortedMap<Integer, Long> offsets = new TreeMap<>();
    try {
      for (String part : text.split(",", -1)) {
        String[] numbers = part.split(":", 2);
        int partition = Integer.parseInt(numbers[0]);
        long offset = Long.parseLong(numbers.length == 2 ? numbers[1] : "");
        if (partition < 0 || offset < 0 || offsets.size() == PARTITIONS_MAX) {
          throw new NumberFormatException(part);
        }
        offsets.put(partition, offset);
      }
    } catch (NumberFormatException e) {
      throw HttpException.badRequest(
          "Last-Event-ID must list the next offset of each partition, such as 0:17,1:4, not "
              + text);
    }
    return new StreamPosition(offsets);
  }

  /** The client has read a partition up to here. */
  void advance(int partition, long next) {
    offsets.put(partition, next);
  }

  @Override
  public String toString() {
    return offsets.entrySet().stream().map(StreamPosition::text).collect(Collectors.joining(","));
  }

  private static String text(Map.Entry<Integer, Long> entry) {
    return entry.getKey() + ":" + entry.getValue();
  }
}
