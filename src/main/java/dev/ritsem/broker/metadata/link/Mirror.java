package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.TopicId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The source of a mirror topic. It outlasts the topic, as the evidence that its ID has been used
 * here.
 *
 * @param caughtUpAtMs a time whose records it has completely, or else that of its creation, or 0
 *     after a reversal. Only kept up to date for a compacted topic
 * @param stopped the partitions that are never copied again
 */
public record Mirror(
    TopicId topicId,
    String sourceTopic,
    TopicId sourceId,
    long caughtUpAtMs,
    List<MirrorStop> stopped) {
  public Mirror {
    stopped = List.copyOf(stopped);
  }

  /**
   * Whether it was an ordinary topic, whose records its source may lack, and has not caught up
   * since.
   */
  public boolean isUnconfirmed() {
    return caughtUpAtMs == 0;
  }

  /** The numbers of the stopped partitions. */
  public Set<Integer> stoppedPartitions() {
    return stopped.stream().map(MirrorStop::partition).collect(Collectors.toSet());
  }

  Mirror caughtUpAt(long timeMs) {
    return new Mirror(topicId, sourceTopic, sourceId, timeMs, stopped);
  }

  Mirror plus(List<MirrorStop> more) {
    return new Mirror(
        topicId,
        sourceTopic,
        sourceId,
        caughtUpAtMs,
        Stream.concat(stopped.stream(), more.stream()).toList());
  }
}
