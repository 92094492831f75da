package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.metadata.topic.TopicNames;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * The partitions in a subscription or an assignment of the {@link ConsumerProtocol}. They are
 * validated but stay in their bytes, because a group can list millions, and most callers need only
 * their number. A topic's name is looked up once, not for each partition: names may have equal
 * hashes.
 */
public final class EncodedPartitions implements Iterable<EncodedPartitions.OfTopic> {
  static final EncodedPartitions NONE = new EncodedPartitions(ByteBuffer.allocate(0), 0);

  /** Begins with the first topic. Its position never changes. */
  private final ByteBuffer topics;

  private final int count;

  /** At least one partition of a topic. Both topics and partitions may be repeated. */
  public record OfTopic(String name, IntBuffer numbers) {}

  private EncodedPartitions(ByteBuffer topics, int count) {
    this.topics = topics;
    this.count = count;
  }

  /** Validates the partitions at the buffer's position, and moves it past them. */
  static EncodedPartitions read(ByteBuffer in) {
    int topicCount = ConsumerProtocol.count(in);
    ByteBuffer topics = in.slice();
    int count = 0;
    for (; topicCount > 0; topicCount--) {
      int length = in.getShort();
      if (length < 0 || length > TopicNames.LENGTH_MAX) {
        throw new IllegalArgumentException("invalid length of a name " + length);
      }
      int numbers = ConsumerProtocol.count(in.position(in.position() + length));
      count += numbers;
      if (count > ConsumerProtocol.PARTITIONS_MAX) {
        throw new IllegalArgumentException("too many partitions");
      }
      for (; numbers > 0; numbers--) {
        if (in.getInt() < 0) {
          throw new IllegalArgumentException("a partition is negative");
        }
      }
    }
    return new EncodedPartitions(topics, count);
  }

  /** The number of partitions, including repeated ones. */
  public int count() {
    return count;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  boolean containsAll(EncodedPartitions others) {
    Map<String, Integer> indexes = new HashMap<>();
    long[] keys = new long[count];
    int next = 0;
    for (OfTopic topic : this) {
      int index = indexes.computeIfAbsent(topic.name(), name -> indexes.size());
      while (topic.numbers().hasRemaining()) {
        keys[next++] = key(index, topic.numbers().get());
      }
    }
    Arrays.sort(keys);
    for (OfTopic topic : others) {
      int index = indexes.getOrDefault(topic.name(), -1);
      while (topic.numbers().hasRemaining()) {
        if (Arrays.binarySearch(keys, key(index, topic.numbers().get())) < 0) {
          return false;
        }
      }
    }
    return true;
  }

  private static long key(int topicIndex, int partition) {
    return ((long) topicIndex << Integer.SIZE) | partition;
  }

  @Override
  public Iterator<OfTopic> iterator() {
    ByteBuffer in = topics.duplicate();
    return new Iterator<>() {
      private int left = count;

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public OfTopic next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        byte[] name;
        int numbers;
        do {
          name = new byte[in.getShort()];
          numbers = in.get(name).getInt();
        } while (numbers == 0);
        left -= numbers;
        IntBuffer partitions = in.asIntBuffer().limit(numbers);
        in.position(in.position() + numbers * Integer.BYTES);
        return new OfTopic(new String(name, StandardCharsets.UTF_8), partitions);
      }
    };
  }
}
