package dev.ritsem.wire.protocol;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Readable;

/**
 * Sorts the many replica assignments of a new topic in their frame, the last partition first. Their
 * order has no meaning, but Kafka's collection of them takes a second to read 10,000 ascending
 * ones, and milliseconds for descending ones. See {@link KeyCollisions}.
 */
final class AssignmentOrder {
  /** Fewer take 50 ms at most. */
  private static final int SORTED_MIN = 4_002;

  private AssignmentOrder() {}

  /** Whether an array in a message of this class may be one to sort. */
  static boolean matters(Class<?> message, int count) {
    return message == CreatableTopic.class && count >= SORTED_MIN;
  }

  /**
   * Sorts the array at the buffer's position, if it assigns each partition from 0 on once.
   *
   * @param elements reads from that position; asked before each element
   */
  static void sort(ByteBuffer buffer, int count, short version, Supplier<BoundedReader> elements) {
    int[] starts = new int[count];
    int[] ends = new int[count];
    int end = 0;
    for (int i = 0; i < count; i++) {
      BoundedReader reader = elements.get();
      int partition = partition(reader, version);
      if (partition < 0 || partition >= count || ends[partition] != 0) {
        return;
      }
      starts[partition] = end;
      end = reader.position();
      ends[partition] = end;
    }
    elements.get().reserve(end);
    byte[] unsorted = new byte[end];
    buffer.get(buffer.position(), unsorted);
    ByteBuffer sorted = buffer.slice();
    for (int partition = count - 1; partition >= 0; partition--) {
      sorted.put(unsorted, starts[partition], ends[partition] - starts[partition]);
    }
  }

  /** Negative if the array has other elements, or invalid ones, which reading it reports. */
  private static int partition(Readable reader, short version) {
    try {
      return new CreatableReplicaAssignment(reader, version).partitionIndex();
    } catch (RuntimeException e) {
      return -1;
    }
  }
}
