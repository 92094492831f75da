package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * An invariant of the cluster. It receives all events, keeps the state that it needs, and throws a
 * {@link Violation} as soon as it does not hold.
 */
public interface Invariant {
  /** A controller has recovered or committed this image. */
  default void metadataCommitted(BrokerId writer, ClusterImage image) {}

  /** A broker has published this image. */
  default void metadataApplied(BrokerId broker, ClusterImage image) {}

  /** An entry of a writer's own epoch is committed. */
  default void writerCommitted(BrokerId writer, int life, int epoch) {}

  /** At the start of a run with disk faults or an unclean election. */
  default void disksMayLoseData() {}

  /** A broker starts with an old image, which has a topic whose files it has rightly removed. */
  default void startsWithPurged(BrokerId broker, String topic) {}

  /** A broker has logged a warning or an error. */
  default void warned(BrokerId broker, String message) {}

  /** A replica journal has acknowledged the events up to this sequence number. */
  default void journalWritten(BrokerId broker, String persistenceId, long sequenceNr) {}

  /** A replica journal has told a recovering replica its highest sequence number. */
  default void journalEndsAt(BrokerId broker, String persistenceId, long sequenceNr) {}

  /**
   * A replica journal has replayed an event.
   *
   * @param next the first sequence number that it had neither replayed nor reported as lost
   */
  default void journalReplayed(BrokerId broker, String persistenceId, long next, long sequenceNr) {}

  /** A fault has changed the file in which a replica journal notes what it has acknowledged. */
  default void journalCheckpointAltered(BrokerId broker) {}

  /** A replica begins to lead, and has the lease for it. */
  default void leads(CommittedLog log, ReplicaSight replica, int leaderEpoch, long endOffset) {}

  /** After each action of a broker, for each replica with a role. */
  default void startsAt(CommittedLog log, BrokerId broker, long logStartOffset) {}

  /** A client has received the confirmation of DeleteRecords from the leader of this epoch. */
  default void deleted(CommittedLog log, long beforeOffset, int leaderEpoch) {}

  /** The operator has elected a replica uncleanly, and the log was truncated to what it has. */
  default void lossAccepted(CommittedLog log) {}

  /**
   * A broker has stopped, and a power loss would change these segments of a log that is marked
   * clean.
   */
  default void markedClean(BrokerId broker, List<Path> unflushedSegments) {}

  /** A leader has given a consumer this log start offset. */
  default void offered(CommittedLog log, int leaderEpoch, long logStartOffset) {}

  /**
   * A producer got a positive answer, for acks=all.
   *
   * @param batch with the offset of the answer; its leader epoch is the one of the answer
   */
  default void acknowledged(CommittedLog log, StoredBatch batch) {}

  /** A broker has answered a producer's batch with an error. */
  default void refused(CommittedLog log, long producerId, int baseSequence, ErrorCode error) {}

  /** A consumer has received these batches for a fetch offset. */
  default void consumed(CommittedLog log, long fetchOffset, List<StoredBatch> batches) {}

  /**
   * A read_committed consumer has received these batches, and the aborted transactions among them.
   */
  default void consumedCommitted(
      CommittedLog log, List<StoredBatch> batches, List<AbortedTransaction> aborted) {}

  /** A transaction coordinator has given a producer its next epoch. */
  default void epochGranted(String transactionalId, ProducerIdAndEpoch producer) {}

  /** A producer is about to request the commit of the transaction of this epoch. */
  default void commitRequested(ProducerIdAndEpoch producer) {}

  /** A coordinator has acknowledged the end of the transaction of this epoch. */
  default void transactionEnded(ProducerIdAndEpoch producer, boolean committed) {}

  /** The only client of a group is about to commit an offset, which is higher than all before. */
  default void offsetSent(String group, long offset) {}

  /** A group coordinator has acknowledged the commit of an offset. */
  default void offsetCommitted(String group, long offset) {}

  /** A producer was told that its batch is stored, but not where. */
  default void duplicate(CommittedLog log, long producerId, int baseSequence) {}

  /** A group coordinator has responded with this committed offset; -1 for none. */
  default void offsetFetched(String group, long offset) {}

  /** A consumer has received bytes that are no batch with a valid checksum. */
  default void consumedDamage(CommittedLog log, long offset, long statedOffset) {}

  /** A fault has changed the segments of a replica in a way that checksums may not reveal. */
  default void segmentsAltered(CommittedLog log) {}

  /** A fault has changed records that a broker has just appended or verified. */
  default void damagedInPageCache(CommittedLog log, BitSet offsets) {}

  /** A consumer has received OFFSET_OUT_OF_RANGE for the offset up to which it had read. */
  default void readOutOfRange(CommittedLog log, long offset) {}

  /**
   * A replica that led at an epoch answered a client.
   *
   * @param stoodStillUntilMs when its process last went on after it had stood still for longer than
   *     a lease; -1 if it never did
   */
  default void served(
      TopicIdPartition partition,
      BrokerId broker,
      int leaderEpoch,
      long nowMs,
      long stoodStillUntilMs) {}

  /**
   * A batch is below some leader's high watermark for the first time; the log does not have it yet.
   */
  default void committed(CommittedLog log, StoredBatch batch) {}

  /**
   * Periodically, and before each fault that takes bytes from a disk.
   *
   * @param registration the newest committed one
   * @param replicas the disks of all its replicas, also of brokers that are down
   */
  default void disks(
      CommittedLog log, PartitionRegistration registration, List<ReplicaSight> replicas) {}

  /** A read by key has returned, which was sent when the committed log ended at this offset. */
  default void readByKey(CommittedLog log, long endAtRequest, KeyRead read, KeyPage page) {}

  /** A batch was rejected, because its first record of a key did not follow this number. */
  default void conflicted(
      CommittedLog log, long endAtRequest, KeyedBatches.Numbered first, long lastSequence) {}

  /** A client has received this offset for a timestamp. */
  default void foundByTime(CommittedLog log, long timestampMs, long offset) {}
}
