package dev.ritsem.simulation;

import dev.ritsem.log.LogView;
import dev.ritsem.log.SimulatedDisk;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.MetadataEvent;
import dev.ritsem.metadata.quorum.QuorumMessage;
import dev.ritsem.metadata.topic.PartitionRegistration;
import dev.ritsem.model.LeadershipLease;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.replication.peer.FollowerFetchRequest;
import dev.ritsem.replication.peer.FollowerId;
import dev.ritsem.replication.role.AppendRequest;
import dev.ritsem.replication.role.RefusedBatches;
import java.util.List;

/**
 * The hooks for breaking a rule of the cluster on purpose, to test that an invariant detects it.
 * Each subclass breaks one rule.
 */
class ClusterSabotage {
  static final ClusterSabotage NONE = new ClusterSabotage();

  /** The controller has decided, and is about to commit. */
  List<MetadataEvent> decided(ClusterImage image, List<MetadataEvent> events) {
    return events;
  }

  /** A follower is about to send this fetch. */
  FollowerFetchRequest fetchSent(FollowerFetchRequest fetch) {
    return fetch;
  }

  /** Whether a replica takes its next role only after a truncation for the one before. */
  boolean roleWaitsForTruncation() {
    return true;
  }

  /** Whether a leader ignores newer registrations. */
  boolean leadsOn(PartitionRegistration next) {
    return false;
  }

  /** A leader is about to take this append. */
  AppendRequest appendTaken(AppendRequest request) {
    return request;
  }

  /** The follower to which the leader attributes a fetch request. */
  List<FollowerId> countedAs(FollowerId follower, PartitionRegistration registration) {
    return List.of(follower);
  }

  /** Where the leader takes that log to end. */
  long countedEnd(FollowerFetchRequest fetch, LogView leadersLog) {
    return fetch.fetchOffset();
  }

  /** Up to where consumers may read. */
  long readableEnd(LogView leadersLog) {
    return leadersLog.highWatermark();
  }

  /** What a voter that starts finds of its promises and entries. */
  SimulatedDisk votersDisk(Machine machine) {
    return machine.votersDisk();
  }

  /** A voter or a writer is about to take a message. */
  void quorumReceives(BrokerProcess process, QuorumMessage message) {
    process.quorum().receive(message, process.nowMs());
  }

  /** What a replica knows of the batches that it refused before, when the next one comes. */
  void recall(RefusedBatches refused, RecordBatch next) {}

  /** The lease that a leader checks. */
  LeadershipLease lease(LeadershipLease lease) {
    return lease;
  }
}
