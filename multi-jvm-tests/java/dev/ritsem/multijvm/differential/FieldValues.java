package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Values for the fields of requests, by the meaning of the field's name. Most are valid, some are
 * not.
 */
final class FieldValues {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final String ZERO_ID = "AAAAAAAAAAAAAAAAAAAAAA";
  private static final String STRANGE_ID = "c3RyYW5nZXItaWQtMDAwMQ";
  private static final int TOPIC = 2;
  private static final int BROKER = 4;
  private static final int GROUP = 32;
  private static final int CLUSTER = 4;
  private static final int LONGEST_METADATA = 4_096;

  private final ApiKeys api;
  private final Names names;
  private final Chance chance;

  FieldValues(ApiKeys api, Names names, Chance chance) {
    this.api = api;
    this.names = names;
    this.chance = chance;
  }

  /**
   * A value for a field that is neither an array nor a struct.
   *
   * @param scope the values chosen so far, of the field's struct and of those around it
   */
  JsonNode value(MessageSpec.Field field, Scope scope) {
    if (field.isNullable() && !field.type().equals("records") && chance.oneIn(12)) {
      return JSON.nullNode();
    }
    return switch (field.type()) {
      case "string" -> text(field, scope);
      case "bool" -> bool(field.name(), scope);
      case "uuid" -> id(field.name(), scope);
      case "records" -> records(scope);
      case "bytes" -> BinaryNode.valueOf(bytes(field.name()));
      case "float64" -> JSON.numberNode(number(field.name(), scope).doubleValue());
      default -> number(field.name(), scope);
    };
  }

  private JsonNode bool(String name, Scope scope) {
    return JSON.booleanNode(
        switch (name) {
          // A change of a broker's config or of a feature would affect all later scenarios.
          case "validateOnly" ->
              api == ApiKeys.UPDATE_FEATURES
                  || namesBroker(scope.get("resources"))
                  || chance.oneIn(2);
          case "shutdownApplication" -> chance.isOdd();
          case "enable2Pc", "keepPreparedTxn", "allowAutoTopicCreation" -> false;
          default -> chance.oneIn(2);
        });
  }

  private static boolean namesBroker(JsonNode resources) {
    for (JsonNode resource : resources) {
      if (resource.get("resourceType").intValue() == BROKER) {
        return true;
      }
    }
    return false;
  }

  private JsonNode id(String name, Scope scope) {
    if (!name.equals("topicId")) {
      return new TextNode(ZERO_ID);
    }
    // Where a request may carry either, it carries the id only if it carries no name.
    if (scope.has("name") && !scope.get("name").isNull()) {
      return new TextNode(ZERO_ID);
    }
    return chance.orOdd(
        Reference.to("topicId", topic(), new TextNode(ZERO_ID)),
        new TextNode(ZERO_ID),
        new TextNode(STRANGE_ID),
        Reference.to("topicId", names.deleted(), new TextNode(ZERO_ID)));
  }

  private String topic() {
    return chance.oneIn(3) ? names.compacted() : names.topic();
  }

  private JsonNode topicName() {
    return chance.text(
        List.of(topic()),
        List.of(names.missing(), names.deleted(), "", " ", "..", "a/b", "x".repeat(250)));
  }

  private JsonNode groupId() {
    return chance.text(
        List.of(names.classicGroup(), names.consumerGroup(), names.simpleGroup()),
        List.of(names.prefix() + "nobody", ""));
  }

  private String shareGroup() {
    return names.prefix() + "share";
  }

  private String streamsGroup() {
    return names.prefix() + "streams";
  }

  private JsonNode text(MessageSpec.Field field, Scope scope) {
    if (api.name().startsWith("STREAMS_GROUP_") && api != ApiKeys.STREAMS_GROUP_DESCRIBE) {
      JsonNode text = streamsText(field.name());
      if (text != null) {
        return text;
      }
    }
    return switch (field.name()) {
      case "groupId", "groups", "groupIds", "groupsNames" ->
          switch (api) {
            case CONSUMER_GROUP_HEARTBEAT ->
                chance.text(List.of(names.consumerGroup()), List.of(names.classicGroup(), ""));
            case JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP ->
                chance.text(List.of(names.classicGroup()), List.of(names.consumerGroup(), ""));
            case STREAMS_GROUP_HEARTBEAT ->
                chance.text(List.of(streamsGroup()), List.of(names.classicGroup(), ""));
            case STREAMS_GROUP_DESCRIBE ->
                chance.text(List.of(streamsGroup()), List.of(names.classicGroup(), ""));
            case SHARE_GROUP_HEARTBEAT, SHARE_FETCH, SHARE_ACKNOWLEDGE ->
                chance.text(List.of(shareGroup()), List.of(names.classicGroup(), ""));
            case SHARE_GROUP_DESCRIBE,
                DESCRIBE_SHARE_GROUP_OFFSETS,
                ALTER_SHARE_GROUP_OFFSETS,
                DELETE_SHARE_GROUP_OFFSETS,
                INITIALIZE_SHARE_GROUP_STATE,
                READ_SHARE_GROUP_STATE,
                WRITE_SHARE_GROUP_STATE,
                DELETE_SHARE_GROUP_STATE,
                READ_SHARE_GROUP_STATE_SUMMARY ->
                chance.text(List.of(shareGroup()), List.of(names.prefix() + "nobody", ""));
            default -> groupId();
          };
      case "transactionalId", "v3AndBelowTransactionalId", "transactionalIds" ->
          field.isNullable() && chance.oneIn(2)
              ? JSON.nullNode()
              : chance.text(
                  List.of(names.transactionalId()), List.of("", names.prefix() + "nobody"));
      case "key", "coordinatorKeys" ->
          api == ApiKeys.ALTER_CLIENT_QUOTAS
              ? chance.text(
                  List.of("producer_byte_rate", "request_percentage"),
                  List.of("colour", "", "connection_creation_rate"))
              : chance.text(List.of(names.classicGroup(), names.transactionalId()), List.of(""));
      case "entityType" -> chance.text(List.of("user", "client-id"), List.of("ip", "group", ""));
      case "entityName", "match" ->
          chance.text(List.of(names.prefix() + "a", names.prefix() + "b"), List.of(""));
      case "memberId" -> memberId(scope);
      case "groupInstanceId", "instanceId" ->
          chance.orOdd(JSON.nullNode(), new TextNode("static"), new TextNode(""));
      case "protocolType" -> chance.text(List.of("consumer"), List.of("", "connect"));
      case "protocolName" -> chance.text(List.of("range"), List.of("", "sticky"));
      case "serverAssignor" -> chance.text(List.of("uniform", "range"), List.of("none", ""));
      case "subscribedTopicRegex" ->
          chance.orOdd(JSON.nullNode(), new TextNode(names.prefix() + ".*"), new TextNode("["));
      case "committedMetadata" ->
          chance.text(List.of("", "note"), List.of("m".repeat(LONGEST_METADATA + 1)));
      case "resourceName" -> resourceName(scope);
      case "configurationKeys" ->
          chance.text(List.of("retention.ms", "cleanup.policy"), List.of("colour", ""));
      case "value" -> configValue(scope);
      case "clientSoftwareName", "clientSoftwareVersion" ->
          chance.text(List.of("apache-kafka-java", "1.0"), List.of("", " x", "a b"));
      case "clusterId", "rackId", "reason" -> new TextNode("");
      case "statesFilter" -> chance.text(List.of("Stable", "Empty"), List.of("x", ""));
      case "typesFilter" -> chance.text(List.of("classic", "consumer"), List.of("x", ""));
      case "stateFilters" -> chance.text(List.of("Ongoing", "Empty"), List.of("x", ""));
      case "transactionalIdPattern" -> chance.text(List.of(names.prefix() + ".*"), List.of("["));
      case "name" -> name();
      case "resourceNameFilter" -> topicName();
      case "principal", "principalFilter" ->
          chance.text(List.of("User:" + names.user()), List.of("", "User:", "x"));
      case "host", "hostFilter" -> chance.text(List.of("*", "10.0.0.1"), List.of("", " "));
      case "ownerPrincipalType", "principalType" -> chance.text(List.of("User"), List.of("", "x"));
      case "ownerPrincipalName", "principalName" -> chance.text(List.of(names.user()), List.of(""));
      case "mechanism" -> chance.text(List.of("PLAIN", "SCRAM-SHA-256"), List.of("", "x"));
      case "path" -> chance.text(List.of("/no/such/directory"), List.of("", "relative"));
      case "feature" ->
          chance.text(List.of("transaction.version"), List.of("metadata.version", "x", ""));
      case "sinkTopic",
          "stores",
          "successors",
          "topicName",
          "topic",
          "topicNames",
          "subscribedTopicNames" ->
          topicName();
      default -> throw new IllegalStateException("no text for " + api + " " + field);
    };
  }

  /** A text that only the members of streams groups send; null for a field of other requests. */
  private @Nullable JsonNode streamsText(String name) {
    return switch (name) {
      case "subtopologyId" -> chance.text(List.of("0"), List.of("1", ""));
      case "sourceTopics" -> chance.text(List.of(names.topic()), List.of(names.missing()));
      case "sourceTopicRegex" -> chance.text(List.of(names.prefix() + "none.*"), List.of("["));
      case "repartitionSinkTopics" -> new TextNode(names.prefix() + "repartition");
      case "processId" -> chance.text(List.of("process"), List.of(""));
      case "key" -> new TextNode("zone");
      case "value" -> new TextNode("a");
      default -> null;
    };
  }

  private JsonNode name() {
    return switch (api) {
      case JOIN_GROUP -> chance.text(List.of("range"), List.of("", "sticky"));
      case ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS ->
          chance.text(
              List.of("retention.ms", "cleanup.policy", "max.message.bytes"),
              List.of("colour", "", "segment.bytes"));
      case CREATE_TOPICS ->
          chance.text(
              List.of(names.prefix() + "made-1", names.prefix() + "made-2"),
              List.of(
                  names.topic(),
                  names.deleted(),
                  names.topic().replace('-', '.'),
                  names.topic().replace('-', '_'),
                  "",
                  "..",
                  "a b",
                  "x".repeat(250)));
      case ALTER_USER_SCRAM_CREDENTIALS, DESCRIBE_USER_SCRAM_CREDENTIALS ->
          chance.text(List.of(names.user()), List.of("", names.prefix() + "nobody"));
      default -> topicName();
    };
  }

  private JsonNode memberId(Scope scope) {
    String group = scope.text("groupId");
    if (group.equals(shareGroup())) {
      return chance.text(List.of(names.prefix() + "s"), List.of("", "unknown"));
    }
    if (group.equals(streamsGroup())) {
      return chance.text(List.of(names.prefix() + "t"), List.of("", "unknown"));
    }
    boolean isConsumer = group.equals(names.consumerGroup());
    return chance.orOdd(
        Reference.to("memberId", group, new TextNode(isConsumer ? names.prefix() + "m" : "")),
        new TextNode(""),
        new TextNode("unknown"));
  }

  private JsonNode resourceName(Scope scope) {
    if (api == ApiKeys.CREATE_ACLS) {
      boolean isCluster = scope.number("resourceType") == CLUSTER;
      return isCluster ? chance.text(List.of("kafka-cluster"), List.of("x")) : topicName();
    }
    return switch (scope.number("resourceType")) {
      case TOPIC -> topicName();
      case BROKER -> chance.text(List.of("1", ""), List.of("7", "x"));
      case GROUP -> groupId();
      default -> chance.text(List.of("1", ""), List.of("x"));
    };
  }

  private JsonNode configValue(Scope scope) {
    return switch (scope.text("name")) {
      case "cleanup.policy" -> chance.text(List.of("compact", "delete"), List.of("x", ""));
      case "max.message.bytes" -> chance.text(List.of("1000000"), List.of("-1", "x", "", " 5 "));
      default -> chance.text(List.of("1000000000000"), List.of("-2", "x", "", " 5 "));
    };
  }

  private JsonNode records(Scope scope) {
    ObjectNode batch = JSON.objectNode();
    String transactionalId = scope.text("transactionalId");
    boolean hasProducer = !transactionalId.isEmpty() || chance.oneIn(4);
    JsonNode none = JSON.numberNode(-1);
    batch.put(
        RecordsText.BATCH,
        (chance.isOdd()
                ? chance.oneOf(List.of(RecordsText.Damage.values()))
                : RecordsText.Damage.NONE)
            .name());
    batch.put("codec", chance.oneOf(List.of("none", "none", "gzip", "lz4", "snappy", "zstd")));
    batch.put("count", 1 + chance.random().nextInt(3));
    batch.put("keyed", !chance.isOdd());
    batch.put("transactional", hasProducer && !transactionalId.isEmpty());
    batch.set("producerId", hasProducer ? Reference.to("producerId", transactionalId, none) : none);
    batch.set(
        "producerEpoch", hasProducer ? Reference.to("producerEpoch", transactionalId, none) : none);
    batch.set("sequence", hasProducer ? chance.number(List.of(0), List.of(1, 5)) : none);
    return batch;
  }

  private byte[] bytes(String name) {
    ByteBuffer out = ByteBuffer.allocate(256);
    switch (name) {
      case "metadata" -> {
        byte[] topic = names.topic().getBytes(StandardCharsets.UTF_8);
        out.putShort((short) 0).putInt(1).putShort((short) topic.length).put(topic).putInt(-1);
      }
      case "salt", "saltedPassword" -> out.put(new byte[chance.isOdd() ? 0 : 32]);
      default -> {}
    }
    byte[] bytes = new byte[out.position()];
    out.flip().get(bytes);
    return bytes;
  }

  private JsonNode number(String name, Scope scope) {
    return switch (name) {
      case "partitionIndex", "partition", "index", "partitionIndexes", "partitions" ->
          chance.number(List.of(0, 0, 1), List.of(-1, 99));
      case "acks" -> chance.number(List.of(1, -1), List.of(2, -2));
      case "timeoutMs" -> chance.number(List.of(5_000), List.of(0, -1));
      case "sessionTimeoutMs" -> chance.number(List.of(10_000), List.of(0, -1, 100_000_000));
      // A member of the classic protocol without time is removed at some moment.
      case "rebalanceTimeoutMs" ->
          chance.number(List.of(500), api == ApiKeys.JOIN_GROUP ? List.of() : List.of(-1));
      case "transactionTimeoutMs" ->
          chance.number(List.of(60_000), List.of(0, -1, Integer.MAX_VALUE));
      case "generationId" -> generation(scope);
      case "memberEpoch" -> memberEpoch(scope);
      case "generationIdOrMemberEpoch" ->
          scope.text("groupId").equals(names.consumerGroup())
              ? memberEpoch(scope)
              : generation(scope);
      case "producerId", "v3AndBelowProducerId", "producerIdFilters" ->
          chance.orOdd(
              Reference.to("producerId", owner(scope), JSON.numberNode(-1)),
              JSON.numberNode(-1),
              JSON.numberNode(987_654_321));
      case "producerEpoch", "v3AndBelowProducerEpoch" ->
          chance.orOdd(
              Reference.to("producerEpoch", owner(scope), JSON.numberNode(-1)),
              // In Kafka, -1 is the epoch before 0, whose end can be requested.
              JSON.numberNode(api == ApiKeys.END_TXN ? 8 : -1),
              JSON.numberNode(7));
      case "sessionId" ->
          chance.orOdd(JSON.numberNode(0), Reference.to("sessionId", "", JSON.numberNode(77)));
      case "sessionEpoch" -> chance.number(List.of(-1, 0), List.of(1, 5));
      case "minBytes" -> chance.number(List.of(0, 1), List.of());
      case "maxWaitMs" -> JSON.numberNode(5);
      case "maxBytes", "partitionMaxBytes" -> chance.number(List.of(1 << 20), List.of(0, 1));
      case "isolationLevel" -> chance.number(List.of(0, 1), List.of());
      case "fetchOffset" -> chance.number(List.of(0, 1, 2), List.of(-1, 100, Long.MAX_VALUE));
      case "logStartOffset" -> JSON.numberNode(-1);
      case "highWatermark" -> JSON.numberNode(Long.MAX_VALUE);
      case "currentLeaderEpoch", "committedLeaderEpoch", "lastFetchedEpoch", "leaderEpoch" ->
          chance.number(List.of(-1, 0), List.of(1, -2));
      case "replicaId", "replicaEpoch", "nodeId" -> JSON.numberNode(-1);
      case "retentionTimeMs" -> JSON.numberNode(-1);
      case "committedOffset" -> chance.number(List.of(0, 3), List.of(-1, Long.MAX_VALUE));
      case "offset" -> chance.number(List.of(0, 1), List.of(-1, -2, 99));
      case "timestamp" ->
          chance.number(List.of(-1, -2, -3, 0), List.of(-4, -5, -6, -7, Long.MAX_VALUE));
      case "numPartitions" -> chance.number(List.of(1, 2, -1), List.of(0, -2, 200_000));
      case "replicationFactor" -> chance.number(List.of(1, -1), List.of(0, 2, -2));
      case "brokerIds", "replicas" -> chance.number(List.of(1), List.of(7, -1));
      case "brokerId", "controllerId" -> JSON.numberNode(7);
      case "nodeType" -> JSON.numberNode(1);
      // No existing voter: the voters would change for all later scenarios.
      case "voterId" -> JSON.numberNode(99);
      // Not too many: Kafka would make 10,000 partitions, and fail after that.
      case "count" -> chance.number(List.of(3, 4), List.of(0, -1, 1));
      case "resourceType", "resourceTypes" ->
          api == ApiKeys.CREATE_ACLS
              ? chance.number(List.of(TOPIC, 3, CLUSTER, 5), List.of(0, 1, 6, 7, 99))
              : chance.number(List.of(TOPIC, TOPIC, BROKER, GROUP), List.of(0, 1, 8, 16, 99));
      case "configOperation" -> chance.number(List.of(0, 1), List.of(2, 3, 4));
      case "electionType", "keyType" -> chance.number(List.of(0, 1), List.of(2, 5));
      case "endpointType" -> chance.number(List.of(1), List.of(0, 2, 3));
      case "durationFilter" -> chance.number(List.of(-1, 0), List.of(-5));
      case "coordinatorEpoch" -> JSON.numberNode(0);
      case "transactionVersion" -> chance.number(List.of(0, 1, 2), List.of(3));
      case "resourceTypeFilter" -> chance.number(List.of(1, TOPIC), List.of(0, 3));
      case "patternTypeFilter" -> chance.number(List.of(1, 3), List.of(0, 2, 4));
      case "resourcePatternType" -> chance.number(List.of(3, 4), List.of(0, 1, 2, 99));
      case "operation" -> chance.number(List.of(1, 3, 4), List.of(0, 2, 5));
      case "permissionType" -> chance.number(List.of(1, 2, 3), List.of(0));
      case "maxLifetimeMs", "renewPeriodMs", "expiryTimePeriodMs" ->
          chance.number(List.of(-1, 60_000), List.of(0, Long.MAX_VALUE));
      case "mechanism" -> chance.number(List.of(1, 2), List.of(0, 3));
      case "iterations" -> chance.number(List.of(4_096, 8_192), List.of(4_095, 16_385, -1));
      case "matchType" -> chance.number(List.of(0, 1, 2), List.of(3));
      // Too high to throttle a client: default quotas stay set for all later scenarios.
      case "value" -> chance.number(List.of(1L << 40, 1L << 41), List.of(0, -1));
      // The present level: version 0 cannot only validate.
      case "maxVersionLevel" -> chance.number(List.of(2), List.of(-1, 9));
      case "upgradeType" -> chance.number(List.of(1, 2, 3), List.of(0, 7));
      case "endpointInformationEpoch", "epoch", "topologyEpoch" ->
          chance.number(List.of(0), List.of(1, -1));
      case "sourceTopics", "sourceTopicRegex", "repartitionSourceTopics" ->
          chance.number(List.of(0), List.of(1, -1));
      case "port" -> JSON.numberNode(8080);
      case "stateEpoch", "deliveryCompleteCount" -> chance.number(List.of(0, 1), List.of(-1));
      case "startOffset", "firstOffset" -> chance.number(List.of(0, 1), List.of(-1, 99));
      case "lastOffset" -> chance.number(List.of(1, 2), List.of(0, 99));
      case "deliveryState" -> chance.number(List.of(0, 2, 4), List.of(1));
      case "deliveryCount" -> chance.number(List.of(1, 2), List.of(0));
      case "shareSessionEpoch" -> chance.number(List.of(0, 1), List.of(-1, 5));
      case "maxRecords", "batchSize" -> chance.number(List.of(500), List.of(0, 1));
      case "shareAcquireMode" -> chance.number(List.of(0, 1), List.of());
      case "acknowledgeTypes" -> chance.number(List.of(1, 2, 3), List.of(0, 4, 9));
      case "responsePartitionLimit" -> chance.number(List.of(2_000), List.of(0, 1, -1));
      case "subscriptionId" -> chance.number(List.of(0), List.of(-1, 7));
      case "compressionType" -> chance.number(List.of(0), List.of(4));
      default -> throw new IllegalStateException("no number for " + api + " " + name);
    };
  }

  private String owner(Scope scope) {
    String owner = scope.text("transactionalId") + scope.text("v3AndBelowTransactionalId");
    return owner;
  }

  private JsonNode generation(Scope scope) {
    return chance.orOdd(
        Reference.to("generationId", scope.text("groupId"), JSON.numberNode(-1)),
        JSON.numberNode(-1),
        JSON.numberNode(9));
  }

  private JsonNode memberEpoch(Scope scope) {
    return chance.orOdd(
        Reference.to("memberEpoch", scope.text("groupId"), JSON.numberNode(0)),
        JSON.numberNode(0),
        JSON.numberNode(-1),
        JSON.numberNode(9));
  }
}
