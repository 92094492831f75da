package dev.ritsem.broker.metadata.kraft;

import dev.ritsem.base.TopicId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record of Kafka's metadata log, with Kafka's names and without the suffix "Record". Only what a
 * takeover needs is kept: registrations of controllers, no-ops and changes of fenced brokers are
 * {@link Ignored}.
 */
sealed interface KraftRecord {
  /** The value of a changed partition's leader that means no change. */
  int NO_LEADER_CHANGE = -2;

  record Topic(String name, TopicId id) implements KraftRecord {}

  record RemoveTopic(TopicId id) implements KraftRecord {}

  /**
   * A new partition.
   *
   * @param leader -1 if there is none
   * @param eligibleLeaders replicas outside of the ISR that have all acknowledged records (KIP-966)
   * @param lastKnownLeaders the last leader, if neither ISR nor eligible leaders are left
   * @param directories a directory id for each replica, in their order; may be empty
   */
  record Partition(
      TopicId topic,
      int partition,
      List<Integer> replicas,
      List<Integer> isr,
      List<Integer> removingReplicas,
      List<Integer> addingReplicas,
      int leader,
      int leaderEpoch,
      int partitionEpoch,
      List<TopicId> directories,
      List<Integer> eligibleLeaders,
      List<Integer> lastKnownLeaders)
      implements KraftRecord {}

  /** A change of a partition; null fields stay as they are. */
  record PartitionChange(
      TopicId topic,
      int partition,
      @Nullable List<Integer> isr,
      int leader,
      @Nullable List<Integer> replicas,
      @Nullable List<Integer> removingReplicas,
      @Nullable List<Integer> addingReplicas,
      @Nullable List<TopicId> directories,
      @Nullable List<Integer> eligibleLeaders,
      @Nullable List<Integer> lastKnownLeaders)
      implements KraftRecord {}

  /**
   * The eligible leaders of a topic are no longer known.
   *
   * @param topic empty for all topics
   */
  record ClearElr(String topic) implements KraftRecord {}

  /**
   * A config was set or removed.
   *
   * @param resourceType a code of Kafka's {@code ConfigResource.Type}
   * @param value null to remove the config
   */
  record Config(int resourceType, String resourceName, String name, @Nullable String value)
      implements KraftRecord {}

  /**
   * A feature has another level.
   *
   * @param level 0 removes the feature
   */
  record FeatureLevel(String name, short level) implements KraftRecord {}

  record AccessControlEntry(
      TopicId id,
      int resourceType,
      String resourceName,
      int patternType,
      String principal,
      String host,
      int operation,
      int permission)
      implements KraftRecord {}

  record RemoveAccessControlEntry(TopicId id) implements KraftRecord {}

  /**
   * The password of a user.
   *
   * @param mechanism 1 for SCRAM-SHA-256, 2 for SCRAM-SHA-512
   */
  record UserScramCredential(
      String name, int mechanism, Bytes salt, Bytes storedKey, Bytes serverKey, int iterations)
      implements KraftRecord {}

  record RemoveUserScramCredential(String name, int mechanism) implements KraftRecord {}

  /** Bytes with value equality, in Base64. */
  record Bytes(String base64) {}

  record ClientQuota(List<QuotaEntityPart> entity, String key, double value, boolean remove)
      implements KraftRecord {}

  /**
   * The user, client id or address of a quota.
   *
   * @param type {@code user}, {@code client-id} or {@code ip}
   * @param name null for the default entity
   */
  record QuotaEntityPart(String type, @Nullable String name) {}

  record DelegationToken(
      String owner,
      String requester,
      List<String> renewers,
      long issuedMs,
      long maxMs,
      long expiryMs,
      String tokenId)
      implements KraftRecord {}

  record RemoveDelegationToken(String tokenId) implements KraftRecord {}

  /** A broker got a block of producer ids; the next block begins with the given id. */
  record ProducerIds(int broker, long brokerEpoch, long nextProducerId) implements KraftRecord {}

  /** A broker registered, with its log directories if its version reports them. */
  record RegisterBroker(int broker, long epoch, List<TopicId> logDirectories)
      implements KraftRecord {}

  record UnregisterBroker(int broker) implements KraftRecord {}

  /**
   * The state of a migration from ZooKeeper.
   *
   * @param state 1 and 2 while it runs
   */
  record ZkMigrationState(int state) implements KraftRecord {}

  /** The records up to {@link EndTransaction} count together, or not at all (KIP-868). */
  record BeginTransaction() implements KraftRecord {}

  record EndTransaction() implements KraftRecord {}

  record AbortTransaction() implements KraftRecord {}

  /** A record without meaning for a takeover. */
  record Ignored() implements KraftRecord {}
}
