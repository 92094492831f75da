package dev.ritsem.broker.tier;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The memory of {@link RemoteBatchCache} that each topic holds. As in {@link
 * dev.ritsem.base.concurrent.PrefixTurns}, the topics of a prefix count together, because one user
 * can have many. Not thread-safe.
 */
final class CacheShares {
  /** Ends every name, so that none is the prefix of another. */
  private static final char END = ' ';

  private final IdentityHashMap<ByteBuffer, String> topics = new IdentityHashMap<>();
  private final NavigableMap<String, Long> bytes = new TreeMap<>();

  void add(String topic, ByteBuffer memory) {
    topics.put(memory, topic);
    bytes.merge(topic + END, (long) memory.capacity(), Long::sum);
  }

  void remove(ByteBuffer memory) {
    bytes.computeIfPresent(
        topicOf(memory) + END,
        (topic, held) -> held == memory.capacity() ? null : held - memory.capacity());
    topics.remove(memory);
  }

  String topicOf(ByteBuffer memory) {
    return Objects.requireNonNull(topics.get(memory));
  }

  /** Whether, where two names part, the prefix of the first topic holds more than the other's. */
  boolean holdsMore(String heavier, String lighter) {
    String first = heavier + END;
    String second = lighter + END;
    int length = Arrays.mismatch(first.toCharArray(), second.toCharArray()) + 1;
    return length > 0 && bytesOf(first.substring(0, length)) > bytesOf(second.substring(0, length));
  }

  private long bytesOf(String prefix) {
    long sum = 0;
    for (long held : bytes.subMap(prefix, prefix + Character.MAX_VALUE).values()) {
      sum += held;
    }
    return sum;
  }
}
