package dev.ritsem.broker.server.handler;

import dev.ritsem.base.TopicId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Keys that a client chooses to make hash tables slow. */
public final class EqualHashes {
  private EqualHashes() {}

  /** Different names with one hash: "Aa" has that of "BB". */
  public static List<String> names(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Integer.toBinaryString(i | (1 << 20)).replace("0", "Aa").replace("1", "BB"))
        .toList();
  }

  /** Different topic IDs with one hash. */
  public static List<TopicId> topicIds(int count) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> new TopicId((i << 32) | i, 1)).toList();
  }
}
