package dev.ritsem.client.internal.transaction;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The context of a transactional producer's request; comes back with the response. */
sealed interface TransactionCall {
  /** The action, for error messages. */
  String what();

  /** Looks up the coordinator of the transactional id. */
  record FindCoordinator() implements TransactionCall {
    @Override
    public String what() {
      return "finding the coordinator";
    }
  }

  /** Looks up the coordinator of a group. */
  record FindGroupCoordinator(String groupId) implements TransactionCall {
    @Override
    public String what() {
      return "finding the coordinator of group " + groupId;
    }
  }

  /** Requests API versions and features. */
  record AskVersions() implements TransactionCall {
    @Override
    public String what() {
      return "fetching API versions";
    }
  }

  /** Requests a producer id. */
  record InitProducerId() implements TransactionCall {
    @Override
    public String what() {
      return "beginning";
    }
  }

  /** Adds partitions to the transaction. */
  record AddPartitions(Set<TopicPartition> partitions) implements TransactionCall {
    @Override
    public String what() {
      return "adding partitions";
    }
  }

  /** Adds a group to the transaction. */
  record AddOffsets(OffsetsInTransaction.OfGroup offsets) implements TransactionCall {
    @Override
    public String what() {
      return "adding offsets";
    }
  }

  /** Commits offsets of a group. */
  record CommitOffsets(OffsetsInTransaction.OfGroup offsets) implements TransactionCall {
    @Override
    public String what() {
      return "committing offsets of group " + offsets.groupId();
    }
  }

  /** Commits or aborts the transaction. */
  record End(boolean committed) implements TransactionCall {
    @Override
    public String what() {
      return committed ? "committing" : "aborting";
    }
  }
}
