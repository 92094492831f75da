package dev.ritsem.broker.link;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * A state of the source that a mirror can reach. Its group offsets were read before its end
 * offsets, so none of them points past the records, and whatever their consumers had written before
 * is among them.
 *
 * @param timeMs when the reading began, and {@code readMs} when it ended
 * @param offsets by group, for partitions with the names of their mirrors
 * @param shareGroups the groups whose offsets are start offsets
 * @param ends the high watermarks, likewise
 * @param mirrors the IDs of those topics, because a mirror that is deleted and copied again lacks
 *     the records
 */
record RestorePoint(
    long timeMs,
    long readMs,
    SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets,
    Set<String> shareGroups,
    SortedMap<TopicPartition, Long> ends,
    Map<String, TopicId> mirrors) {
  boolean hasStateOf(RestorePoint other) {
    return offsets.equals(other.offsets)
        && ends.equals(other.ends)
        && mirrors.equals(other.mirrors);
  }
}
