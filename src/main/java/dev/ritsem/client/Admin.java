package dev.ritsem.client;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import dev.ritsem.client.admin.ClusterDescription;
import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.client.admin.ElectionResult;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.LogDirsDescription;
import dev.ritsem.client.admin.MirrorVerification;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.client.admin.OffsetChange;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.admin.OffsetTarget;
import dev.ritsem.client.admin.OngoingReassignment;
import dev.ritsem.client.admin.PartitionsRejectedException;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.admin.UndeletedTopic;
import dev.ritsem.client.internal.ClientThreads;
import dev.ritsem.client.internal.KafkaClients;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.admin.ClusterCredentials;
import dev.ritsem.client.internal.admin.ClusterGroups;
import dev.ritsem.client.internal.admin.ClusterLinks;
import dev.ritsem.client.internal.admin.ClusterPermissions;
import dev.ritsem.client.internal.admin.ClusterTopics;
import dev.ritsem.client.internal.admin.ClusterTransactions;
import dev.ritsem.client.internal.admin.OffsetResets;
import dev.ritsem.client.internal.diagnostics.ClusterOperations;
import dev.ritsem.wire.calls.LinkState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.jspecify.annotations.Nullable;

/**
 * A client that administers a cluster: topics, configs, groups, transactions, users, ACLs, quotas,
 * replicas and health. Thread-safe.
 *
 * <p>Each returned stage completes with the result, or fails with the exception of {@code
 * org.apache.kafka.common.errors} that Kafka's admin client would throw. Retriable errors (no
 * leader, no controller, no connection) are retried until {@code default.api.timeout.ms} is over.
 * Changes take a moment to reach all brokers, so a read right after a change can return the old
 * state.
 */
public final class Admin implements AutoCloseable {
  private final AdminConnection connection;
  private final ClusterTopics topics;
  private final ClusterGroups groups;
  private final ClusterTransactions transactions;
  private final ClusterCredentials credentials;
  private final ClusterPermissions permissions;

  /** Null until it is used, so that short-lived programs load none of its classes. */
  private @Nullable ClusterOperations operations;

  private Admin(AdminConnection connection) {
    this.connection = connection;
    this.topics = new ClusterTopics(connection);
    this.groups = new ClusterGroups(connection);
    this.transactions = new ClusterTransactions(connection);
    this.credentials = new ClusterCredentials(connection);
    this.permissions = new ClusterPermissions(connection);
  }

  private synchronized ClusterOperations operations() {
    if (operations == null) {
      operations = new ClusterOperations(connection);
    }
    return operations;
  }

  /** Creates a client with its own thread, which stops when the client is closed. */
  public static Admin create(AdminSettings settings) {
    return new Admin(AdminConnection.of(settings.config()));
  }

  /** Creates a client that shares the network threads of an actor system's streams. */
  public static Admin create(AdminSettings settings, ClassicActorSystemProvider system) {
    return new Admin(
        AdminConnection.on(ClientThreads.of(system.classicSystem()), settings.config()));
  }

  /**
   * Creates a client that shares the network threads of an actor system's streams.
   *
   * @param properties the settings, with the names of Kafka's admin client
   */
  public static Admin create(Map<String, String> properties, ClassicActorSystemProvider system) {
    return create(AdminSettings.create(properties), system);
  }

  /**
   * Creates a topic.
   *
   * @return its name and id
   */
  public CompletionStage<TopicListing> createTopic(NewTopic topic) {
    return topics.create(topic);
  }

  /**
   * Fails as {@link #createTopic} would, and changes nothing.
   *
   * @return the topic with the numbers of partitions and replicas that it would get
   */
  public CompletionStage<NewTopic> validateTopic(NewTopic topic) {
    return topics.validate(topic);
  }

  /** Deletes the topic with this id, and never a newer one with the same name. */
  public CompletionStage<Done> deleteTopic(Uuid id) {
    return topics.delete(id);
  }

  /**
   * Deletes a topic with its records. In Ritsem, {@link #undeleteTopic} can undo that for a while.
   */
  public CompletionStage<Done> deleteTopic(String topic) {
    return topics.delete(topic);
  }

  /**
   * The deleted topics that the caller may describe and that are not purged yet, the oldest first.
   * Fails with {@link org.apache.kafka.common.errors.UnsupportedVersionException} on Apache Kafka.
   */
  public CompletionStage<List<DeletedTopicListing>> listDeletedTopics() {
    return topics.listDeleted();
  }

  /**
   * Brings a deleted topic back with its ID, records, configs and group offsets. Requires the
   * permission to delete it. Fails with {@link org.apache.kafka.common.errors.TopicExistsException}
   * if its name is in use, and with {@link org.apache.kafka.common.errors.UnknownTopicIdException}
   * if it is purged.
   */
  public CompletionStage<UndeletedTopic> undeleteTopic(Uuid id) {
    return topics.undelete(id);
  }

  /**
   * Removes a deleted topic for good, and frees its space. Requires the permission to delete it.
   * Fails with {@link org.apache.kafka.common.errors.UnknownTopicIdException} if it is purged
   * already.
   */
  public CompletionStage<Done> purgeTopic(Uuid id) {
    return topics.purge(id);
  }

  /**
   * Creates a link, which copies topics of another cluster into read-only mirror topics with equal
   * offsets. It does not wait for the source. Like all changes of links, it requires Alter on the
   * cluster, and fails on Apache Kafka.
   */
  public CompletionStage<Done> createLink(NewLink link) {
    return links().create(link, /* reverses= */ false);
  }

  /**
   * Makes this cluster the standby of one that has copied it and was promoted. It is like {@link
   * #createLink}, but this cluster's topics become the mirrors of their copies, and keep their
   * records. A partition with records that its copy lacks stops. A promoted link with the same name
   * is replaced.
   */
  public CompletionStage<Done> reverseLink(NewLink link) {
    return links().create(link, /* reverses= */ true);
  }

  /**
   * All links, with the lag and the problems of their partitions. Requires DescribeConfigs on the
   * cluster.
   */
  public CompletionStage<List<LinkDescription>> describeLinks() {
    return links().describe();
  }

  /**
   * Reads a link's source now, and brings the topics and group offsets up to date. Fails if the
   * source cannot be read. Call it until the result {@linkplain LinkBacklog#isEmpty is empty},
   * which takes at least two calls.
   */
  public CompletionStage<LinkBacklog> compareLink(String name) {
    return links().compare(name);
  }

  /**
   * Compares a few megabytes of a mirror partition with its source, byte for byte. The link must be
   * following.
   *
   * @param offset 0 at first, and then the next offset of the last result. Records that one side
   *     has deleted are skipped
   */
  public CompletionStage<MirrorVerification> verifyMirror(TopicPartition partition, long offset) {
    return links().verify(partition, offset);
  }

  /**
   * Makes a Ritsem source refuse records and group offsets for the link's topics, as the first step
   * of a switch. The link needs AlterConfigs on them. {@link #compareLink} shows when the fence is
   * closed. Call it again if the source has got new topics.
   */
  public CompletionStage<Done> fenceLinkSource(String name) {
    return links().fenceSource(name, /* isFenced= */ true);
  }

  /** Undoes {@link #fenceLinkSource}, unless the link is promoted. */
  public CompletionStage<Done> unfenceLinkSource(String name) {
    return links().fenceSource(name, /* isFenced= */ false);
  }

  /** Stops a link until it is resumed. */
  public CompletionStage<Done> pauseLink(String name) {
    return links().setState(name, LinkState.PAUSED);
  }

  public CompletionStage<Done> resumeLink(String name) {
    return links().setState(name, LinkState.FOLLOWING);
  }

  /**
   * Makes a link's mirrors ordinary topics, for good, and aborts their open transactions. It does
   * not contact the source, so whatever {@link #compareLink} would still show is not copied.
   */
  public CompletionStage<Done> promoteLink(String name) {
    return links().setState(name, LinkState.PROMOTED);
  }

  /** Deletes a link that is promoted, or has no mirrors. */
  public CompletionStage<Done> deleteLink(String name) {
    return links().delete(name);
  }

  private ClusterLinks links() {
    return new ClusterLinks(connection);
  }

  /** The partitions of a topic, with leader, replicas and in-sync replicas. */
  public CompletionStage<TopicDescription> describeTopic(String topic) {
    return topics.describe(topic);
  }

  /** Describes several topics with one request. Unknown topics are omitted. */
  public CompletionStage<List<TopicDescription>> describeTopics(Collection<String> topics) {
    return this.topics.describe(topics);
  }

  /** All topics. */
  public CompletionStage<List<TopicListing>> listTopics() {
    return topics.list();
  }

  /**
   * Adds partitions to a topic.
   *
   * @param totalCount the number of partitions afterwards
   */
  public CompletionStage<Done> createPartitions(String topic, int totalCount) {
    return topics.createPartitions(topic, totalCount, List.of(), /* validateOnly= */ false);
  }

  /**
   * Adds partitions to a topic on the given brokers.
   *
   * @param totalCount the number of partitions afterwards
   * @param assignments the broker IDs of each new partition, preferred leader first; empty to let
   *     the controller choose
   */
  public CompletionStage<Done> createPartitions(
      String topic, int totalCount, List<List<Integer>> assignments) {
    return topics.createPartitions(
        topic,
        totalCount,
        assignments.stream().map(List::copyOf).toList(),
        /* validateOnly= */ false);
  }

  /** Fails as {@link #createPartitions(String, int)} would, and changes nothing. */
  public CompletionStage<Done> validatePartitions(String topic, int totalCount) {
    return topics.createPartitions(topic, totalCount, List.of(), /* validateOnly= */ true);
  }

  /** The configuration of a topic, broker or group, with the source of each value. */
  public CompletionStage<Config> describeConfig(ConfigResource resource) {
    return topics.describeConfig(resource);
  }

  /**
   * The configurations of several topics, by name, with one request. Unknown topics are omitted.
   */
  public CompletionStage<Map<String, Config>> describeTopicConfigs(Collection<String> topics) {
    return this.topics.describeConfigs(topics);
  }

  /** Changes single values in the configuration of a topic, broker or group. */
  public CompletionStage<Done> incrementalAlterConfig(
      ConfigResource resource, Collection<AlterConfigOp> operations) {
    return topics.alterConfig(resource, operations, /* validateOnly= */ false);
  }

  /** Fails as {@link #incrementalAlterConfig} would, and changes nothing. */
  public CompletionStage<Done> validateConfig(
      ConfigResource resource, Collection<AlterConfigOp> operations) {
    return topics.alterConfig(resource, operations, /* validateOnly= */ true);
  }

  /**
   * Looks up offsets in partitions.
   *
   * @return the offset of each partition that has a matching record
   */
  public CompletionStage<Map<TopicPartition, OffsetAndTimestamp>> listOffsets(
      Map<TopicPartition, OffsetQuery> queries) {
    return topics.listOffsets(queries);
  }

  /**
   * Deletes the records before an offset in each partition.
   *
   * @param beforeOffsets -1 deletes all records below the high watermark
   * @return the first remaining offset of each partition
   */
  public CompletionStage<Map<TopicPartition, Long>> deleteRecords(
      Map<TopicPartition, Long> beforeOffsets) {
    return topics.deleteRecords(beforeOffsets);
  }

  /** All groups, of every type. */
  public CompletionStage<List<GroupListing>> listGroups() {
    return listGroups(Set.of(), Set.of());
  }

  /**
   * The groups in one of these states and of one of these types.
   *
   * @param states empty for all
   * @param types empty for all
   */
  public CompletionStage<List<GroupListing>> listGroups(
      Set<GroupState> states, Set<GroupType> types) {
    KafkaClients.requireCurrent("Listing groups");
    return groups.list(states, types);
  }

  /**
   * Like {@link #listGroups(Set, Set)}, with a separate stage for each broker id. A broker that
   * does not respond delays only its own stage.
   */
  public CompletionStage<Map<Integer, CompletionStage<List<GroupListing>>>> listGroupsByBroker(
      Set<GroupState> states, Set<GroupType> types) {
    KafkaClients.requireCurrent("Listing groups");
    return groups.listByBroker(states, types);
  }

  /**
   * A consumer group with its members and their partitions. Fails with {@link
   * org.apache.kafka.common.errors.GroupIdNotFoundException} if it does not exist.
   */
  public CompletionStage<ConsumerGroupDescription> describeConsumerGroup(String groupId) {
    KafkaClients.requireCurrent("Describing groups");
    return groups.describe(groupId);
  }

  /**
   * Several consumer groups, by name, with one request per coordinator. Unknown groups are omitted.
   */
  public CompletionStage<Map<String, ConsumerGroupDescription>> describeConsumerGroups(
      Collection<String> groupIds) {
    KafkaClients.requireCurrent("Describing groups");
    return groups.describe(groupIds);
  }

  /** Describes streams groups by name, and omits unknown ones. Requires kafka-clients 4.4. */
  public CompletionStage<Map<String, StreamsGroupDescription>> describeStreamsGroups(
      Collection<String> groupIds) {
    KafkaClients.requireStreamsGroups();
    return groups.describeStreams(groupIds);
  }

  /** The committed offsets of a group. Each is the offset of the next record to read. */
  public CompletionStage<Map<TopicPartition, OffsetAndMetadata>> listConsumerGroupOffsets(
      String groupId) {
    return groups
        .offsets(List.of(groupId))
        .thenApply(found -> found.getOrDefault(groupId, Map.of()));
  }

  /** The committed offsets of several groups, by group, with few requests. */
  public CompletionStage<Map<String, Map<TopicPartition, OffsetAndMetadata>>>
      listConsumerGroupOffsets(Collection<String> groupIds) {
    return groups.offsets(groupIds);
  }

  /**
   * Computes the offsets that a group would have after a reset, without changing anything. Apply
   * the result with {@link #alterConsumerGroupOffsets}.
   */
  public CompletionStage<List<OffsetChange>> planOffsetReset(
      String groupId, Collection<TopicPartition> partitions, OffsetTarget target) {
    return new OffsetResets(topics, groups).plan(groupId, partitions, target);
  }

  /**
   * Changes committed offsets of a group without members; creates the group if it does not exist.
   * Fails with a {@link PartitionsRejectedException} that names the unchanged partitions. If the
   * group has members, every partition is rejected with {@link
   * org.apache.kafka.common.errors.UnknownMemberIdException}.
   */
  public CompletionStage<Done> alterConsumerGroupOffsets(
      String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
    return groups.alterOffsets(groupId, offsets);
  }

  /**
   * Deletes committed offsets of a group. Fails with a {@link PartitionsRejectedException} that
   * names the unchanged partitions. Partitions of subscribed topics are rejected with {@link
   * org.apache.kafka.common.errors.GroupSubscribedToTopicException}.
   */
  public CompletionStage<Done> deleteConsumerGroupOffsets(
      String groupId, Set<TopicPartition> partitions) {
    return groups.deleteOffsets(groupId, partitions);
  }

  /**
   * Deletes a group with its offsets. Fails with {@link
   * org.apache.kafka.common.errors.GroupNotEmptyException} if it has members.
   */
  public CompletionStage<Done> deleteConsumerGroup(String groupId) {
    return groups.delete(groupId);
  }

  /**
   * Removes a member from a consumer group, so that its partitions are reassigned at once. A member
   * that is still running will rejoin. Fails with {@link
   * org.apache.kafka.common.errors.UnknownMemberIdException} if the group has no such member.
   */
  public CompletionStage<Done> removeGroupMember(String groupId, String memberId) {
    return groups.removeMember(groupId, memberId);
  }

  /**
   * The transactional ids, by the id of their coordinator.
   *
   * @param options filters by state, producer id, duration or pattern
   */
  public CompletionStage<Map<Integer, List<TransactionListing>>> listTransactions(
      ListTransactionsOptions options) {
    KafkaClients.requireCurrent("Listing transactions");
    return transactions.list(options);
  }

  /** Like {@link #listTransactions}, with a separate stage for each broker id. */
  public CompletionStage<Map<Integer, CompletionStage<List<TransactionListing>>>>
      listTransactionsByBroker(ListTransactionsOptions options) {
    KafkaClients.requireCurrent("Listing transactions");
    return transactions.listByBroker(options);
  }

  /**
   * A transactional id with its current transaction. Fails with {@link
   * org.apache.kafka.common.errors.TransactionalIdNotFoundException} if it does not exist.
   */
  public CompletionStage<TransactionDescription> describeTransaction(String transactionalId) {
    return transactions.describe(transactionalId);
  }

  /**
   * The producers that wrote to a partition, with their open transactions.
   *
   * @param brokerId the replica to ask; empty for the leader
   */
  public CompletionStage<List<ProducerState>> describeProducers(
      TopicPartition partition, OptionalInt brokerId) {
    return transactions.describeProducers(partition, brokerId);
  }

  /**
   * Aborts a hanging transaction, which is open in a partition but unknown to its coordinator
   * (KIP-664).
   */
  public CompletionStage<Done> abortTransaction(AbortTransactionSpec transaction) {
    return transactions.abort(transaction);
  }

  /**
   * Aborts the open transaction of a transactional id in all of its partitions, and fences its
   * producer. Creates the id if it does not exist, as Kafka does.
   */
  public CompletionStage<Done> terminateTransaction(String transactionalId) {
    return transactions.terminate(transactionalId);
  }

  /** All users that have a password, with their SCRAM mechanisms (KIP-554). */
  public CompletionStage<SortedMap<String, Set<ScramMechanism>>> listUsers() {
    return credentials.users(null);
  }

  /** The SCRAM mechanisms of some users. Users without a password are omitted. */
  public CompletionStage<SortedMap<String, Set<ScramMechanism>>> describeUsers(
      Collection<String> names) {
    return names.isEmpty()
        ? CompletableFuture.completedFuture(new TreeMap<>())
        : credentials.users(names);
  }

  /**
   * Creates a user or changes the password, for SCRAM-SHA-256 and SCRAM-SHA-512. The calling thread
   * hashes the password, which takes milliseconds; only the hash is sent. Open connections are not
   * closed.
   */
  public CompletionStage<Done> setPassword(String user, String password) {
    return setPassword(
        user, password, Set.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512));
  }

  /** Like {@link #setPassword(String, String)}, but changes only the given mechanisms. */
  public CompletionStage<Done> setPassword(
      String user, String password, Set<ScramMechanism> mechanisms) {
    return credentials.setPassword(user, password, mechanisms);
  }

  /**
   * Deletes the passwords of a user. The user's ACLs and quotas are kept.
   *
   * @return false if the user had none
   */
  public CompletionStage<Boolean> deleteUser(String user) {
    return credentials.deleteUser(user);
  }

  /**
   * Creates a delegation token (KIP-48).
   *
   * @param owner the principal that the token authenticates as; null for the caller
   * @param lifetime the time after which the token cannot be renewed; null for the cluster's
   *     default
   */
  public CompletionStage<DelegationToken> createDelegationToken(
      @Nullable KafkaPrincipal owner, List<KafkaPrincipal> renewers, @Nullable Duration lifetime) {
    return credentials.createToken(owner, renewers, lifetime);
  }

  /** The delegation tokens that the caller may see. */
  public CompletionStage<List<DelegationToken>> listDelegationTokens() {
    return credentials.tokens();
  }

  /** Renews a delegation token, and returns when it expires now. */
  public CompletionStage<Instant> renewDelegationToken(byte[] hmac) {
    return credentials.renewToken(hmac);
  }

  /** Expires a delegation token immediately. */
  public CompletionStage<Done> expireDelegationToken(byte[] hmac) {
    return credentials.expireToken(hmac);
  }

  /**
   * The ACLs that match a filter. Fails with {@link
   * org.apache.kafka.common.errors.SecurityDisabledException} if the cluster has no authorizer.
   */
  public CompletionStage<List<AclBinding>> describeAcls(AclBindingFilter filter) {
    return permissions.acls(filter);
  }

  /** Creates ACLs. If the call fails, some of them may have been created. */
  public CompletionStage<Done> createAcls(Collection<AclBinding> acls) {
    return permissions.createAcls(acls);
  }

  /** Deletes the ACLs that match any of the filters, and returns them. */
  public CompletionStage<List<AclBinding>> deleteAcls(Collection<AclBindingFilter> filters) {
    return permissions.deleteAcls(filters);
  }

  /** What the caller may do on the cluster; empty without the Describe ACL. */
  public CompletionStage<Set<AclOperation>> describeClusterOperations() {
    return permissions.clusterOperations();
  }

  /** The quotas of the users, clients and addresses that match a filter (KIP-546). */
  public CompletionStage<Map<ClientQuotaEntity, Map<String, Double>>> describeClientQuotas(
      ClientQuotaFilter filter) {
    return permissions.quotas(filter);
  }

  /** Sets and removes quotas of one user, client or address. */
  public CompletionStage<Done> alterClientQuotas(ClientQuotaAlteration change) {
    return permissions.alterQuotas(change, /* validateOnly= */ false);
  }

  /** Fails as {@link #alterClientQuotas} would, and changes nothing. */
  public CompletionStage<Done> validateClientQuotas(ClientQuotaAlteration change) {
    return permissions.alterQuotas(change, /* validateOnly= */ true);
  }

  /** The partitions whose replicas are moving between brokers (KIP-455). */
  public CompletionStage<List<OngoingReassignment>> listReassignments() {
    return operations().moves();
  }

  /**
   * Starts to move replicas, and completes before they are copied.
   *
   * @return the partitions that were refused, with the reason
   */
  public CompletionStage<Map<TopicPartition, String>> reassignPartitions(List<Reassignment> moves) {
    return operations().move(moves);
  }

  /**
   * Cancels reassignments. The partitions return to their original replicas.
   *
   * @return the partitions that were refused, with the reason
   */
  public CompletionStage<Map<TopicPartition, String>> cancelReassignments(
      Collection<TopicPartition> partitions) {
    return operations().cancel(partitions);
  }

  /**
   * Starts moving replicas of a broker to one of its log directories (KIP-113).
   *
   * @return the partitions that were refused, with the reason
   */
  public CompletionStage<Map<TopicPartition, String>> alterReplicaLogDirs(
      int broker, String path, Collection<TopicPartition> partitions) {
    return operations().moveToDirectory(broker, path, partitions);
  }

  /**
   * Throttles the replication of topics to out-of-sync replicas. All throttled topics share one
   * rate.
   *
   * @param bytesPerSecond per broker; 0 removes the throttle from these topics
   */
  public CompletionStage<Done> throttleReplication(Collection<String> topics, long bytesPerSecond) {
    return operations().throttle(topics, bytesPerSecond);
  }

  /**
   * Elects leaders (KIP-460). An unclean election can lose records.
   *
   * @param partitions null for all
   */
  public CompletionStage<ElectionResult> electLeaders(
      ElectionType type, @Nullable Collection<TopicPartition> partitions) {
    return operations().elect(type, partitions);
  }

  /**
   * The log directories of all running brokers. The result names the brokers that did not respond.
   */
  public CompletionStage<LogDirsDescription> describeLogDirs() {
    return operations().logDirectories();
  }

  /**
   * The problems of the cluster, each with a next step, and whether each node can be restarted. A
   * broker that does not respond is reported as a problem, and does not fail the call.
   */
  public CompletionStage<Health> describeHealth() {
    return operations().health();
  }

  /** The id, brokers and controller of the cluster. */
  public CompletionStage<ClusterDescription> describeCluster() {
    return topics.describeCluster();
  }

  /** Closes the connections. Calls that are still in progress fail. */
  public CompletionStage<Done> closeAsync() {
    return connection.close();
  }

  /** Like {@link #closeAsync}, without waiting. */
  @Override
  public void close() {
    var _ = closeAsync();
  }
}
