package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.stream.IntStream;

/**
 * A deleted topic has no leaders, and returns with its configs and partitions, in newer leader
 * epochs. Its records, tiered objects, transactions and offsets are a matter of the other
 * invariants, which hold while it is deleted.
 */
public final class UndeleteLosesNothing implements Invariant {
  private ClusterImage last = ClusterImage.EMPTY;

  @Override
  public void metadataCommitted(BrokerId writer, ClusterImage image) {
    if (image.version() <= last.version()) {
      return;
    }
    for (DeletedTopic deleted : DeletedTopicsImage.of(last).all()) {
      if (deleted.topic().partitions().stream().anyMatch(one -> one.leader() != null)) {
        throw new Violation(UndeleteLosesNothing.class, "%s has a leader".formatted(deleted));
      }
      TopicImage back = TopicsImage.of(image).find(deleted.id());
      if (back != null && !continues(back, deleted.topic())) {
        throw new Violation(
            UndeleteLosesNothing.class, "%s returns as %s".formatted(deleted, back));
      }
    }
    last = image;
  }

  private static boolean continues(TopicImage back, TopicImage deleted) {
    return back.name().equals(deleted.name())
        && back.configs().keySet().containsAll(deleted.configs().keySet())
        && back.partitions().size() == deleted.partitions().size()
        && IntStream.range(0, back.partitions().size())
            .allMatch(number -> {
              PartitionRegistration partition = back.partitions().get(number);
              return partition.leader() == null
                  || partition.leaderEpoch() > deleted.partitions().get(number).leaderEpoch();
            });
  }
}
