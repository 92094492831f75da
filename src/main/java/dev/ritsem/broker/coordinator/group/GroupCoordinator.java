package dev.ritsem.broker.coordinator.group;

import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerHeartbeat;
import dev.ritsem.broker.coordinator.group.consumer.TopicPatterns;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The group coordinators of this broker, for request handlers. Thread-safe; does not block. Each
 * request to a group is a {@link GroupRequest} with its own callback: {@code offset.CommitOffsets},
 * {@code FetchOffsets}, {@code DeleteOffsets}, {@code DeleteGroup}, {@code classic.JoinGroup},
 * {@code SyncGroup}, {@code Heartbeat}, {@code LeaveGroup}, {@code DescribeClassicGroup}, {@code
 * consumer.ConsumerHeartbeat}, {@code DescribeConsumerGroup}, {@code streams.StreamsHeartbeat},
 * {@code DescribeStreamsGroup}, {@link ListGroup}.
 */
public final class GroupCoordinator {
  private final Coordinators<GroupRequest, GroupStateMachine> coordinators;

  private final TopicPatterns patterns;

  /**
   * @param patterns matches the patterns in heartbeats, and passes them on to the coordinators
   */
  public GroupCoordinator(
      Coordinators<GroupRequest, GroupStateMachine> coordinators, TopicPatterns patterns) {
    this.coordinators = coordinators;
    this.patterns = patterns;
  }

  /**
   * Sends a request to its group. It fails with NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS or
   * COORDINATOR_NOT_AVAILABLE if this broker cannot serve the group now.
   */
  public void tell(GroupRequest request) {
    if (request instanceof ConsumerHeartbeat heartbeat) {
      patterns.tell(heartbeat);
    } else {
      coordinators.tell(request);
    }
  }

  /** The partition of {@code __consumer_offsets} that stores a group. */
  public int partitionFor(String groupId) {
    return coordinators.partitionFor(groupId);
  }

  /**
   * The groups that this broker coordinates, in no particular order.
   *
   * @return fails with a {@link dev.ritsem.base.WireException} as {@link Coordinators#collect} does
   */
  public CompletionStage<List<GroupListing>> list() {
    return coordinators.collect(GroupStateMachine::listing);
  }
}
