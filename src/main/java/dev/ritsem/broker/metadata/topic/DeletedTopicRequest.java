package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.TopicId;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.time.Duration;
import java.util.List;

/** A request to the controller about the topics that can be undeleted. */
public sealed interface DeletedTopicRequest<R> extends ControllerRequest<R> {

  /**
   * Undeletes a topic; nothing happens if it exists. Rejected with UNKNOWN_TOPIC_ID if it is
   * purged, and with TOPIC_ALREADY_EXISTS if its name is in use.
   */
  record UndeleteTopic(TopicId topicId) implements DeletedTopicRequest<UndeleteResult> {}

  /** The response to {@link UndeleteTopic}: see {@link DeletedTopic#abortsTransactions}. */
  record UndeleteResult(boolean abortsTransactions) {}

  /** Purges deleted topics, and ignores other ids. The response is how many were purged. */
  record PurgeTopics(List<TopicId> topicIds) implements DeletedTopicRequest<Integer> {}

  /** Changes nothing. Like every response, the image version arrives after the image. */
  record CatchUp() implements DeletedTopicRequest<Long> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /**
   * Records the markers of transactions for deleted partitions. The sender finds the result in its
   * image. The response is the number of changed partitions.
   */
  record RecordMarkers(List<MarkerOfPartition> markers) implements DeletedTopicRequest<Integer> {
    @Override
    public Duration timeout() {
      return SHORT_TIMEOUT;
    }
  }

  /** An entry of {@link RecordMarkers}. */
  record MarkerOfPartition(PartitionRef partition, TransactionEnd marker) {}

  /**
   * From leaders of undeleted partitions: all transactions from before their leader epochs have
   * committed markers. The response is the number of changed partitions.
   */
  record SettleDeletions(List<PartitionInEpoch> partitions)
      implements DeletedTopicRequest<Integer> {}

  /** An entry of {@link SettleDeletions}. */
  record PartitionInEpoch(PartitionRef partition, int leaderEpoch) {}
}
