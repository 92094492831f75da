package dev.ritsem.client;

import akka.Done;
import akka.actor.ClassicActorSystemProvider;
import dev.ritsem.client.internal.ClientThreads;
import dev.ritsem.client.internal.KafkaClients;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.admin.ClusterGroups;
import dev.ritsem.client.internal.admin.ClusterTopics;
import dev.ritsem.client.internal.admin.ClusterTransactions;
import dev.ritsem.routing.ClusterClient;
import dev.ritsem.routing.Retries;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A client that manages topics, configurations, groups and transactions. Thread-safe.
 *
 * <p>Each returned stage completes with the result, or fails with the exception of {@link
 * org.apache.kafka.common.errors} that Kafka's admin client would throw. Retriable errors (no
 * leader, no controller, no connection) are retried until {@code default.api.timeout.ms} is over.
 * After a change another broker can return the earlier state for a moment.
 */
public final class Admin implements AutoCloseable {
  private final AdminConnection connection;
  private final ClusterTopics topics;
  private final ClusterGroups groups;
  private final ClusterTransactions transactions;

  private Admin(AdminConnection connection) {
    this.connection = connection;
    this.topics = new ClusterTopics(connection);
    this.groups = new ClusterGroups(connection);
    this.transactions = new ClusterTransactions(connection);
  }

  /** Creates a client with its own thread, which stops when the client is closed. */
  public static Admin create(AdminSettings settings) {
    return new Admin(AdminConnection.withOwnThread(settings.config()));
  }

  /**
   * A client for a program that sends a few requests and exits. It starts faster, and without
   * {@code security.protocol} it connects only to {@code bootstrap.servers}.
   */
  public static Admin createShortLived(AdminSettings settings) {
    return new Admin(AdminConnection.shortLived(settings.config()));
  }

  /** A client on the network threads of the actor system's streams. */
  public static Admin create(AdminSettings settings, ClassicActorSystemProvider system) {
    return new Admin(
        AdminConnection.on(ClientThreads.of(system.classicSystem()), settings.config()));
  }

  /**
   * A client on the network threads of the actor system's streams.
   *
   * @param properties those of Kafka's admin client
   */
  public static Admin create(Map<String, String> properties, ClassicActorSystemProvider system) {
    return create(AdminSettings.create(properties), system);
  }

  /**
   * A client over another way to the brokers, for example that of a node for one of its users.
   *
   * @param retries end when the client is closed
   * @param requestTimeoutMs how long a broker may take for an operation
   */
  public static Admin over(ClusterClient cluster, Retries retries, int requestTimeoutMs) {
    return new Admin(AdminConnection.over(cluster, retries, requestTimeoutMs));
  }

  /**
   * Creates a topic.
   *
   * @return its name and id
   */
  public CompletionStage<TopicListing> createTopic(NewTopic topic) {
    return topics.create(topic);
  }

  /** Deletes a topic with its records. */
  public CompletionStage<Done> deleteTopic(String topic) {
    return topics.delete(topic);
  }

  /** The partitions of a topic, with leader, replicas and in-sync replicas. */
  public CompletionStage<TopicDescription> describeTopic(String topic) {
    return topics.describe(topic);
  }

  /** Several topics with one request; unknown ones are missing. */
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
    return topics.createPartitions(topic, totalCount);
  }

  /** The configuration of a topic, broker or group, with the source of each value. */
  public CompletionStage<Config> describeConfig(ConfigResource resource) {
    return topics.describeConfig(resource);
  }

  /** The configurations of several topics, by name, with one request; unknown ones are missing. */
  public CompletionStage<Map<String, Config>> describeTopicConfigs(Collection<String> topics) {
    return this.topics.describeConfigs(topics);
  }

  /** Changes single values in the configuration of a topic, broker or group. */
  public CompletionStage<Done> incrementalAlterConfig(
      ConfigResource resource, Collection<AlterConfigOp> operations) {
    return topics.alterConfig(resource, operations, /* validateOnly= */ false);
  }

  /**
   * Looks up offsets in partitions.
   *
   * @return partitions without such a record are missing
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
   * The same by the id of their coordinator, each list when that broker responds. So one that
   * stands still does not hide the groups of the others.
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

  /** Several consumer groups, by name, with few requests; unknown ones are missing. */
  public CompletionStage<Map<String, ConsumerGroupDescription>> describeConsumerGroups(
      Collection<String> groupIds) {
    KafkaClients.requireCurrent("Describing groups");
    return groups.describe(groupIds);
  }

  /** The committed offsets of a group: in each partition that of the next record to read. */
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
   * Changes committed offsets of a group without members; creates the group if it does not exist.
   * Fails with a {@link PartitionsRejectedException} that names the partitions that were not
   * changed: all, with {@link org.apache.kafka.common.errors.UnknownMemberIdException}, if the
   * group has members.
   */
  public CompletionStage<Done> alterConsumerGroupOffsets(
      String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
    return groups.alterOffsets(groupId, offsets);
  }

  /**
   * Deletes committed offsets of a group. Fails with a {@link PartitionsRejectedException} that
   * names the partitions that were not changed: those of subscribed topics, with {@link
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
   * Removes a member of a consumer group that has ended without leaving; its partitions go to the
   * others. One that still runs joins again. Fails with {@link
   * org.apache.kafka.common.errors.UnknownMemberIdException} if the group does not have it.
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

  /** The same, each list when that broker responds. */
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
   * Aborts a hanging transaction in one partition: one that the partition has open and its
   * coordinator does not know.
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

  /** The id, brokers and controller of the cluster. */
  public CompletionStage<ClusterDescription> describeCluster() {
    return topics.describeCluster();
  }

  /** Closes the connections; calls without a response fail. */
  public CompletionStage<Done> closeAsync() {
    return connection.close();
  }

  /** Like {@link #closeAsync}, without waiting. */
  @Override
  public void close() {
    var unused = closeAsync();
  }
}
