package dev.ritsem.broker.metadata.topic;

import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import java.util.function.BiConsumer;

/** Finds the partitions whose registration differs between images, for counting what happened. */
public final class PartitionDifferences {
  private TopicsImage last = TopicsImage.EMPTY;

  /**
   * Reports the registrations of before and now of each partition that has changed since the last
   * call. New partitions and deleted ones are left out. Called by one thread at a time.
   */
  // Images share the topics that did not change.
  @SuppressWarnings("ReferenceEquality")
  public void follow(
      ClusterImage image, BiConsumer<PartitionRegistration, PartitionRegistration> listener) {
    TopicsImage before = last;
    last = TopicsImage.of(image);
    if (before == last) {
      return;
    }
    for (TopicImage topic : last.all()) {
      TopicImage known = before.find(topic.id());
      if (known != null && known != topic) {
        compare(known.partitions(), topic.partitions(), listener);
      }
    }
  }

  private static void compare(
      List<PartitionRegistration> before,
      List<PartitionRegistration> now,
      BiConsumer<PartitionRegistration, PartitionRegistration> listener) {
    for (int partition = 0; partition < Math.min(before.size(), now.size()); partition++) {
      if (before.get(partition).partitionEpoch() != now.get(partition).partitionEpoch()) {
        listener.accept(before.get(partition), now.get(partition));
      }
    }
  }
}
