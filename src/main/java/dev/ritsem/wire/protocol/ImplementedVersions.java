package dev.ritsem.wire.protocol;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The highest version of each API whose meaning Ritsem implements. kafka-clients can decode later
 * ones after an upgrade, but a client must not be offered them until their handler honors them.
 */
final class ImplementedVersions {
  private ImplementedVersions() {}

  /**
   * The stable versions of Apache Kafka 4.4.
   *
   * @throws IllegalArgumentException if the API is not listed
   */
  static int highest(ApiKeys api) {
    return switch (api) {
      case FETCH -> 18;
      case METADATA, PRODUCE -> 13;
      case LIST_OFFSETS -> 11;
      case OFFSET_COMMIT, OFFSET_FETCH -> 10;
      case JOIN_GROUP -> 9;
      case CREATE_TOPICS -> 7;
      case DELETE_TOPICS, DESCRIBE_GROUPS, FIND_COORDINATOR, TXN_OFFSET_COMMIT -> 6;
      case ADD_PARTITIONS_TO_TXN,
          API_VERSIONS,
          DESCRIBE_LOG_DIRS,
          END_TXN,
          INIT_PRODUCER_ID,
          LEAVE_GROUP,
          LIST_GROUPS,
          SYNC_GROUP ->
          5;
      case ADD_OFFSETS_TO_TXN,
          BROKER_REGISTRATION,
          DESCRIBE_CONFIGS,
          HEARTBEAT,
          OFFSET_FOR_LEADER_EPOCH ->
          4;
      case ALTER_PARTITION,
          CREATE_ACLS,
          CREATE_DELEGATION_TOKEN,
          CREATE_PARTITIONS,
          DELETE_ACLS,
          DELETE_GROUPS,
          DESCRIBE_ACLS,
          DESCRIBE_DELEGATION_TOKEN ->
          3;
      case ALTER_CONFIGS,
          ALTER_REPLICA_LOG_DIRS,
          BROKER_HEARTBEAT,
          DELETE_RECORDS,
          DESCRIBE_CLUSTER,
          DESCRIBE_QUORUM,
          ELECT_LEADERS,
          EXPIRE_DELEGATION_TOKEN,
          LIST_TRANSACTIONS,
          RENEW_DELEGATION_TOKEN,
          SASL_AUTHENTICATE,
          SHARE_ACKNOWLEDGE,
          SHARE_FETCH,
          UPDATE_FEATURES,
          VOTE,
          WRITE_TXN_MARKERS ->
          2;
      case ADD_RAFT_VOTER,
          ALTER_CLIENT_QUOTAS,
          ALTER_PARTITION_REASSIGNMENTS,
          BEGIN_QUORUM_EPOCH,
          CONSUMER_GROUP_DESCRIBE,
          CONSUMER_GROUP_HEARTBEAT,
          DESCRIBE_CLIENT_QUOTAS,
          DESCRIBE_SHARE_GROUP_OFFSETS,
          END_QUORUM_EPOCH,
          FETCH_SNAPSHOT,
          INCREMENTAL_ALTER_CONFIGS,
          LIST_CONFIG_RESOURCES,
          READ_SHARE_GROUP_STATE_SUMMARY,
          SASL_HANDSHAKE,
          SHARE_GROUP_DESCRIBE,
          SHARE_GROUP_HEARTBEAT,
          STREAMS_GROUP_DESCRIBE,
          STREAMS_GROUP_HEARTBEAT,
          WRITE_SHARE_GROUP_STATE ->
          1;
      case ALLOCATE_PRODUCER_IDS,
          ALTER_SHARE_GROUP_OFFSETS,
          ALTER_USER_SCRAM_CREDENTIALS,
          ASSIGN_REPLICAS_TO_DIRS,
          CONTROLLER_REGISTRATION,
          DELETE_SHARE_GROUP_OFFSETS,
          DELETE_SHARE_GROUP_STATE,
          DESCRIBE_PRODUCERS,
          DESCRIBE_TOPIC_PARTITIONS,
          DESCRIBE_TRANSACTIONS,
          DESCRIBE_USER_SCRAM_CREDENTIALS,
          ENVELOPE,
          GET_TELEMETRY_SUBSCRIPTIONS,
          INITIALIZE_SHARE_GROUP_STATE,
          LIST_PARTITION_REASSIGNMENTS,
          OFFSET_DELETE,
          PUSH_TELEMETRY,
          READ_SHARE_GROUP_STATE,
          REMOVE_RAFT_VOTER,
          STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
          UNREGISTER_BROKER,
          UNREGISTER_CONTROLLER,
          UPDATE_RAFT_VOTER ->
          0;
      default ->
          throw new IllegalArgumentException("no implemented version of " + api + " is listed");
    };
  }
}
