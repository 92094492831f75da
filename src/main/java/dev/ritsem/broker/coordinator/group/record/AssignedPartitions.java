package dev.ritsem.broker.coordinator.group.record;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupCurrentMemberAssignment;
import dev.ritsem.wire.record.FieldReader;
import dev.ritsem.wire.record.FieldWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The format of partition lists in records. Topics are ordered by id, so that equal events have
 * equal bytes.
 */
final class AssignedPartitions {
  private static final int EPOCHS_TAG = 0;
  private static final int UNKNOWN_EPOCH = ConsumerGroupCurrentMemberAssignment.UNKNOWN_EPOCH;

  private AssignedPartitions() {}

  static void write(FieldWriter out, Map<TopicId, SortedSet<Integer>> partitions) {
    out.arrayLength(partitions.size());
    new TreeMap<>(partitions)
        .forEach((topic, numbers) -> out.uuid(topic).ints(numbers).endOfStructure());
  }

  static Map<TopicId, SortedSet<Integer>> read(FieldReader in) {
    Map<TopicId, SortedSet<Integer>> partitions = new HashMap<>();
    for (int rest = in.arrayLength(); rest > 0; rest--) {
      TopicId topic = in.uuid();
      SortedSet<Integer> numbers = new TreeSet<>(in.array(in::int32));
      in.endOfStructure();
      partitions.put(topic, Collections.unmodifiableSortedSet(numbers));
    }
    return partitions;
  }

  static void writeWithEpochs(
      FieldWriter out, Map<TopicId, SortedMap<Integer, Integer>> partitions) {
    out.arrayLength(partitions.size());
    new TreeMap<>(partitions)
        .forEach((topic, epochs) ->
            out.uuid(topic).ints(epochs.keySet()).taggedField(EPOCHS_TAG, epochs(epochs.values())));
  }

  /**
   * Null, for unknown epochs, is written explicitly, because it is not the default of Kafka's
   * reader.
   */
  private static byte[] epochs(Collection<Integer> epochs) {
    FieldWriter field = new FieldWriter(true);
    if (epochs.stream().allMatch(epoch -> epoch == UNKNOWN_EPOCH)) {
      field.unsignedVarint(0);
    } else {
      field.ints(epochs);
    }
    return field.toBytes();
  }

  static Map<TopicId, SortedMap<Integer, Integer>> readWithEpochs(FieldReader in) {
    Map<TopicId, SortedMap<Integer, Integer>> partitions = new HashMap<>();
    for (int rest = in.arrayLength(); rest > 0; rest--) {
      TopicId topic = in.uuid();
      List<Integer> numbers = in.array(in::int32);
      List<Integer> epochs = in.<List<Integer>>taggedField(EPOCHS_TAG, in::nullableInts);
      partitions.put(topic, Collections.unmodifiableSortedMap(epochsOf(numbers, epochs)));
    }
    return partitions;
  }

  private static SortedMap<Integer, Integer> epochsOf(
      List<Integer> numbers, @Nullable List<Integer> epochs) {
    List<Integer> known = epochs == null || epochs.isEmpty() ? null : epochs;
    if (known != null && known.size() != numbers.size()) {
      throw new IllegalArgumentException(
          numbers.size() + " partitions with " + known.size() + " epochs");
    }
    SortedMap<Integer, Integer> byNumber = new TreeMap<>();
    for (int i = 0; i < numbers.size(); i++) {
      byNumber.put(numbers.get(i), known == null ? UNKNOWN_EPOCH : known.get(i));
    }
    return byNumber;
  }
}
