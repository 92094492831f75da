package dev.ritsem.broker.server.handler;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.handler.ScriptedAuthorizer.Permission;
import dev.ritsem.testing.Patience;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.protocol.RequestEncoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every served API, at every version, with and without each of the permissions that it needs. */
@Timeout(120)
class AccessPermissionsTest {
  private static final String SECRET = "secret";
  private static final Set<Errors> DENIALS =
      Set.of(
          Errors.TOPIC_AUTHORIZATION_FAILED,
          Errors.GROUP_AUTHORIZATION_FAILED,
          Errors.CLUSTER_AUTHORIZATION_FAILED,
          Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

  /** The permissions that a request needs, by API: from a version on, up to the next entry. */
  private static final Map<ApiKeys, NavigableMap<Integer, List<Permission>>> PERMISSIONS =
      new EnumMap<>(ApiKeys.class);

  static {
    needs(ApiKeys.PRODUCE, permission(WRITE, TRANSACTIONAL_ID), permission(WRITE, TOPIC));
    needs(ApiKeys.FETCH, permission(READ, TOPIC));
    needs(ApiKeys.LIST_OFFSETS, permission(DESCRIBE, TOPIC));
    needs(ApiKeys.METADATA, permission(DESCRIBE, TOPIC));
    needs(ApiKeys.OFFSET_COMMIT, permission(READ, GROUP), permission(READ, TOPIC));
    needs(ApiKeys.OFFSET_FETCH, permission(DESCRIBE, GROUP), permission(DESCRIBE, TOPIC));
    needs(ApiKeys.FIND_COORDINATOR, permission(DESCRIBE, GROUP));
    needs(ApiKeys.JOIN_GROUP, permission(READ, GROUP));
    needs(ApiKeys.HEARTBEAT, permission(READ, GROUP));
    needs(ApiKeys.LEAVE_GROUP, permission(READ, GROUP));
    needs(ApiKeys.SYNC_GROUP, permission(READ, GROUP));
    needs(ApiKeys.DESCRIBE_GROUPS, permission(DESCRIBE, GROUP));
    needs(ApiKeys.LIST_GROUPS);
    needs(ApiKeys.SASL_HANDSHAKE);
    needs(ApiKeys.SASL_AUTHENTICATE);
    needs(ApiKeys.API_VERSIONS);
    needs(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS);
    needs(ApiKeys.PUSH_TELEMETRY);
    // What is in it needs others: see RegistryEnvelopeTest and UserBrokersTest.
    needs(ApiKeys.ENVELOPE, permission(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.CREATE_TOPICS, permission(CREATE, TOPIC));
    needs(ApiKeys.DELETE_TOPICS, permission(DESCRIBE, TOPIC), permission(DELETE, TOPIC));
    needs(ApiKeys.DELETE_RECORDS, permission(DELETE, TOPIC));
    needs(ApiKeys.INIT_PRODUCER_ID, permission(WRITE, TRANSACTIONAL_ID));
    needs(ApiKeys.OFFSET_FOR_LEADER_EPOCH, permission(DESCRIBE, TOPIC));
    needs(
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        permission(WRITE, TRANSACTIONAL_ID),
        permission(WRITE, TOPIC));
    from(4, ApiKeys.ADD_PARTITIONS_TO_TXN, permission(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.ADD_OFFSETS_TO_TXN, permission(WRITE, TRANSACTIONAL_ID), permission(READ, GROUP));
    needs(ApiKeys.END_TXN, permission(WRITE, TRANSACTIONAL_ID));
    needs(ApiKeys.WRITE_TXN_MARKERS, permission(CLUSTER_ACTION, CLUSTER));
    needs(
        ApiKeys.TXN_OFFSET_COMMIT,
        permission(WRITE, TRANSACTIONAL_ID),
        permission(READ, GROUP),
        permission(READ, TOPIC));
    needs(ApiKeys.DESCRIBE_ACLS, permission(DESCRIBE, CLUSTER));
    needs(ApiKeys.CREATE_ACLS, permission(ALTER, CLUSTER));
    needs(ApiKeys.DELETE_ACLS, permission(ALTER, CLUSTER));
    needs(ApiKeys.DESCRIBE_CONFIGS, permission(DESCRIBE_CONFIGS, TOPIC));
    needs(ApiKeys.ALTER_CONFIGS, permission(ALTER_CONFIGS, TOPIC));
    needs(ApiKeys.INCREMENTAL_ALTER_CONFIGS, permission(ALTER_CONFIGS, TOPIC));
    // Before version 3 the response has no error: it lists nothing.
    needs(ApiKeys.DESCRIBE_LOG_DIRS);
    from(3, ApiKeys.DESCRIBE_LOG_DIRS, permission(DESCRIBE, CLUSTER));
    needs(ApiKeys.ALTER_REPLICA_LOG_DIRS, permission(ALTER, CLUSTER));
    needs(ApiKeys.CREATE_PARTITIONS, permission(ALTER, TOPIC));
    // Tokens require another kind of authentication, independent of the client's permissions.
    needs(ApiKeys.CREATE_DELEGATION_TOKEN);
    needs(ApiKeys.RENEW_DELEGATION_TOKEN);
    needs(ApiKeys.EXPIRE_DELEGATION_TOKEN);
    needs(ApiKeys.DESCRIBE_DELEGATION_TOKEN);
    needs(ApiKeys.DELETE_GROUPS, permission(DELETE, GROUP));
    needs(ApiKeys.ELECT_LEADERS, permission(ALTER, CLUSTER));
    needs(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, permission(ALTER, CLUSTER));
    needs(ApiKeys.LIST_PARTITION_REASSIGNMENTS, permission(DESCRIBE, CLUSTER));
    needs(ApiKeys.OFFSET_DELETE, permission(DELETE, GROUP), permission(READ, TOPIC));
    needs(ApiKeys.DESCRIBE_CLIENT_QUOTAS, permission(DESCRIBE_CONFIGS, CLUSTER));
    needs(ApiKeys.ALTER_CLIENT_QUOTAS, permission(ALTER_CONFIGS, CLUSTER));
    needs(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, permission(DESCRIBE, CLUSTER));
    needs(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, permission(ALTER, CLUSTER));
    needs(ApiKeys.DESCRIBE_QUORUM, permission(DESCRIBE, CLUSTER));
    needs(ApiKeys.ADD_RAFT_VOTER, permission(ALTER, CLUSTER));
    needs(ApiKeys.REMOVE_RAFT_VOTER, permission(ALTER, CLUSTER));
    needs(ApiKeys.UPDATE_FEATURES, permission(ALTER, CLUSTER));
    needs(ApiKeys.DESCRIBE_CLUSTER);
    needs(ApiKeys.DESCRIBE_PRODUCERS, permission(READ, TOPIC));
    needs(ApiKeys.UNREGISTER_BROKER, permission(ALTER, CLUSTER));
    needs(ApiKeys.UNREGISTER_CONTROLLER, permission(ALTER, CLUSTER));
    needs(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, permission(READ, GROUP));
    needs(ApiKeys.DESCRIBE_TRANSACTIONS, permission(DESCRIBE, TRANSACTIONAL_ID));
    needs(ApiKeys.LIST_TRANSACTIONS);
    needs(ApiKeys.CONSUMER_GROUP_HEARTBEAT, permission(READ, GROUP), permission(DESCRIBE, TOPIC));
    needs(ApiKeys.CONSUMER_GROUP_DESCRIBE, permission(DESCRIBE, GROUP));
    needs(ApiKeys.SHARE_GROUP_HEARTBEAT, permission(READ, GROUP), permission(DESCRIBE, TOPIC));
    needs(ApiKeys.SHARE_GROUP_DESCRIBE, permission(DESCRIBE, GROUP));
    needs(ApiKeys.SHARE_FETCH, permission(READ, GROUP), permission(READ, TOPIC));
    // The sample has no session, so that no topic is looked at.
    needs(ApiKeys.SHARE_ACKNOWLEDGE, permission(READ, GROUP));
    needs(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, permission(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.READ_SHARE_GROUP_STATE, permission(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.WRITE_SHARE_GROUP_STATE, permission(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.DELETE_SHARE_GROUP_STATE, permission(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, permission(CLUSTER_ACTION, CLUSTER));
    needs(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        permission(DESCRIBE, GROUP),
        permission(DESCRIBE, TOPIC));
    needs(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, permission(READ, GROUP), permission(READ, TOPIC));
    // The group of the sample is missing, so that its topics do not matter.
    needs(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, permission(DELETE, GROUP));
    needs(ApiKeys.STREAMS_GROUP_HEARTBEAT, permission(READ, GROUP), permission(DESCRIBE, TOPIC));
    needs(ApiKeys.STREAMS_GROUP_DESCRIBE, permission(DESCRIBE, GROUP));
    needs(ApiKeys.LIST_CONFIG_RESOURCES, permission(DESCRIBE_CONFIGS, CLUSTER));
    needs(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, permission(DESCRIBE, TOPIC));
  }

  /** Permissions that do as well as the needed ones. */
  private static final Map<ApiKeys, Set<Permission>> ALTERNATIVES =
      Map.of(
          ApiKeys.CREATE_TOPICS, Set.of(permission(CREATE, CLUSTER)),
          ApiKeys.DELETE_TOPICS, Set.of(permission(DELETE, CLUSTER)),
          ApiKeys.OFFSET_FOR_LEADER_EPOCH, Set.of(permission(CLUSTER_ACTION, CLUSTER)),
          ApiKeys.WRITE_TXN_MARKERS, Set.of(permission(ALTER, CLUSTER)));

  @TempDir private static Path directory;
  private static WireNode node;
  private static Uuid topicId;
  private static List<ApiVersion> served;

  private static Permission permission(AclOperation operation, ResourceType type) {
    return new Permission(operation, type);
  }

  private static void needs(ApiKeys api, Permission... permissions) {
    from(0, api, permissions);
  }

  private static void from(int version, ApiKeys api, Permission... permissions) {
    PERMISSIONS.computeIfAbsent(api, first -> new TreeMap<>()).put(version, List.of(permissions));
  }

  @BeforeAll
  static void start() throws IOException {
    ScriptedAuthorizer.allow(permission -> true);
    node =
        new WireNode(
            directory,
            Map.of(
                "authorizer.class.name",
                ScriptedAuthorizer.class.getName(),
                ScriptedAuthorizer.OWN_SETTING,
                "passed on"));
    try (RawClient client = node.connect()) {
      topicId = node.createTopic(client, SampleRequest.TOPIC);
      node.createTopic(client, SECRET);
      served =
          List.copyOf(
              ((ApiVersionsResponseData)
                      client.ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData()))
                  .apiKeys());
    }
  }

  /** Commits an offset as soon as the group has a coordinator. One of the requests deletes it. */
  private static void createGroup(RawClient client) throws IOException {
    client.ask(
        ApiKeys.FIND_COORDINATOR,
        4,
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of("x")));
    OffsetCommitRequestData commit =
        new OffsetCommitRequestData()
            .setGroupId("x")
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic()
                        .setName(SECRET)
                        .setPartitions(
                            List.of(new OffsetCommitRequestPartition().setCommittedOffset(1)))));
    Patience.await(() ->
        ((OffsetCommitResponseData) client.ask(ApiKeys.OFFSET_COMMIT, 8, commit))
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .errorCode()
            == 0);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void allowEverything() throws IOException {
    ScriptedAuthorizer.allow(permission -> true);
    try (RawClient client = node.connect()) {
      createGroup(client);
    }
  }

  static List<ApiVersion> served() {
    return served.stream()
        .filter(api -> api.apiKey() != ApiKeys.SASL_HANDSHAKE.id)
        .filter(api -> api.apiKey() != ApiKeys.SASL_AUTHENTICATE.id)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("served")
  @Tag("pre-merge")
  void anApiNeedsEachOfItsPermissions(ApiVersion range) throws IOException {
    ApiKeys api = ApiKeys.forId(range.apiKey());
    NavigableMap<Integer, List<Permission>> permissions = PERMISSIONS.get(api);
    assertThat(permissions).as("the permissions of " + api).isNotNull();
    for (short version = first(range); version <= range.maxVersion(); version++) {
      List<Permission> needed = permissions.floorEntry((int) version).getValue();
      ScriptedAuthorizer.allow(needed::contains);
      assertThat(denials(api, version)).as("%s %d with its permissions", api, version).isEmpty();
      Set<Permission> alternatives = ALTERNATIVES.getOrDefault(api, Set.of());
      for (Permission missing : needed) {
        ScriptedAuthorizer.allow(
            permission -> !permission.equals(missing) && !alternatives.contains(permission));
        assertThat(denials(api, version))
            .as("%s %d with every permission but %s", api, version, missing)
            .containsExactly(error(missing.type()));
      }
      for (Permission alternative : alternatives) {
        ScriptedAuthorizer.allow(alternative::equals);
        assertThat(denials(api, version)).as("%s %d with %s", api, version, alternative).isEmpty();
      }
    }
  }

  /** Some clients need Produce 0 to 2 in the list, which do not exist any more. */
  private static short first(ApiVersion range) {
    return (short) Math.max(range.minVersion(), ApiKeys.forId(range.apiKey()).oldestVersion());
  }

  private static Errors error(ResourceType type) {
    return switch (type) {
      case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
    };
  }

  /** Requests of one API may need different permissions: those that the samples do not have. */
  private static Map<ApiMessage, Permission> variants() {
    Map<ApiMessage, Permission> variants = new LinkedHashMap<>();
    ConfigResource.Type[] ofCluster = {
      ConfigResource.Type.BROKER,
      ConfigResource.Type.BROKER_LOGGER,
      ConfigResource.Type.CLIENT_METRICS
    };
    for (ConfigResource.Type type : ofCluster) {
      variants.put(describeConfigs(type), permission(DESCRIBE_CONFIGS, CLUSTER));
      variants.put(alterConfigs(type), permission(ALTER_CONFIGS, CLUSTER));
    }
    variants.put(describeConfigs(ConfigResource.Type.GROUP), permission(DESCRIBE_CONFIGS, GROUP));
    variants.put(alterConfigs(ConfigResource.Type.GROUP), permission(ALTER_CONFIGS, GROUP));
    variants.put(
        RitsemCalls.CONTROL_BALANCER.request(new BalancerCommand(Command.RESUME, List.of())),
        permission(ALTER, CLUSTER));
    variants.put(
        RitsemCalls.VERIFY_REPLICAS.request(new RitsemCalls.VerifyRequest(null, false)),
        permission(ALTER, CLUSTER));
    variants.put(
        RitsemCalls.READ_KEY.request(new KeyRead("x", 0, new byte[1], 1, 1, 1, false)),
        permission(READ, TOPIC));
    variants.put(
        RitsemCalls.CONFIRM_LEADER.request(new RitsemCalls.LeaderQuestion(TopicId.ZERO, 0, 0)),
        permission(CLUSTER_ACTION, CLUSTER));
    variants.put(
        RitsemCalls.DESCRIBE_CLIENTS.request(new RitsemCalls.Empty()),
        permission(DESCRIBE_CONFIGS, CLUSTER));
    variants.put(
        findCoordinator(CoordinatorType.TRANSACTION, "x"), permission(DESCRIBE, TRANSACTIONAL_ID));
    variants.put(
        findCoordinator(CoordinatorType.SHARE, "x:" + topicId + ":0"),
        permission(CLUSTER_ACTION, CLUSTER));
    variants.put(
        new FetchRequestData()
            .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2))
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopicId(topicId)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition())))),
        permission(CLUSTER_ACTION, CLUSTER));
    return variants;
  }

  private static ApiMessage describeConfigs(ConfigResource.Type type) {
    return new DescribeConfigsRequestData()
        .setResources(
            List.of(
                new DescribeConfigsRequestData.DescribeConfigsResource()
                    .setResourceType(type.id())
                    .setResourceName("1")));
  }

  private static ApiMessage alterConfigs(ConfigResource.Type type) {
    return new IncrementalAlterConfigsRequestData()
        .setValidateOnly(true)
        .setResources(
            new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection(
                List.of(
                        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(type.id())
                            .setResourceName("1"))
                    .iterator()));
  }

  private static ApiMessage findCoordinator(CoordinatorType type, String key) {
    return new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
  }

  private static short newest(ApiKeys api) {
    return served.stream()
        .filter(range -> range.apiKey() == api.id)
        .findFirst()
        .orElseThrow()
        .maxVersion();
  }

  @Test
  void theSubjectOfARequestDecidesWhichPermissionItNeeds() throws IOException {
    for (Map.Entry<ApiMessage, Permission> variant : variants().entrySet()) {
      ApiMessage request = variant.getKey();
      ApiKeys api = ApiKeys.forId(request.apiKey());
      short version = newest(api);
      Permission needed = variant.getValue();

      ScriptedAuthorizer.allow(permission -> !permission.equals(needed));
      assertThat(denials(api, version, RequestEncoder.encode(api, version, 1, "raw", request)))
          .as("%s with every permission but %s", request, needed)
          .containsExactly(
              api == ApiKeys.FETCH ? Errors.TOPIC_AUTHORIZATION_FAILED : error(needed.type()));
      ScriptedAuthorizer.allow(permission -> true);
      assertThat(denials(api, version, RequestEncoder.encode(api, version, 1, "raw", request)))
          .as("%s with every permission", request)
          .isEmpty();
    }
  }

  @Test
  void aProducerWithoutTransactionsMayWriteSomewhere() throws IOException {
    short version = newest(ApiKeys.INIT_PRODUCER_ID);
    InitProducerIdRequestData request =
        new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1_000);

    for (Permission enough :
        List.of(permission(WRITE, TOPIC), permission(IDEMPOTENT_WRITE, CLUSTER))) {
      ScriptedAuthorizer.allow(enough::equals);
      assertThat(
              denials(
                  ApiKeys.INIT_PRODUCER_ID,
                  version,
                  RequestEncoder.encode(ApiKeys.INIT_PRODUCER_ID, version, 1, "raw", request)))
          .as("with %s", enough)
          .isEmpty();
    }
    ScriptedAuthorizer.allow(permission(READ, TOPIC)::equals);
    assertThat(
            denials(
                ApiKeys.INIT_PRODUCER_ID,
                version,
                RequestEncoder.encode(ApiKeys.INIT_PRODUCER_ID, version, 1, "raw", request)))
        .containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
  }

  private static Set<Errors> denials(ApiKeys api, short version) throws IOException {
    return denials(api, version, SampleRequest.bytes(api, version, topicId));
  }

  private static Set<Errors> denials(ApiKeys api, short version, ByteBuffer request)
      throws IOException {
    return response(api, version, request).errorCounts().keySet().stream()
        .filter(DENIALS::contains)
        .collect(Collectors.toSet());
  }

  private static AbstractResponse response(ApiKeys api, short version, ByteBuffer request)
      throws IOException {
    try (RawClient client = node.connect()) {
      client.sendBytes(request);
      ByteBuffer frame = client.receiveFrame();
      ResponseHeader.parse(frame, api.responseHeaderVersion(version));
      return AbstractResponse.parseResponse(api, new ByteBufferAccessor(frame), version);
    }
  }

  @Test
  void noResponseNamesATopicThatTheClientMayNotSee() throws IOException {
    ScriptedAuthorizer.allow(permission -> false);
    List<String> leaks = new ArrayList<>();
    for (ApiVersion range : served()) {
      ApiKeys api = ApiKeys.forId(range.apiKey());
      for (short version = first(range); version <= range.maxVersion(); version++) {
        for (ByteBuffer request :
            List.of(
                SampleRequest.bytes(api, version, topicId),
                SampleRequest.bytesWithNullLists(api, version, topicId))) {
          if (response(api, version, request).toString().contains(SECRET)) {
            leaks.add(api + " " + version);
          }
        }
      }
    }
    assertThat(leaks).isEmpty();
  }

  @Test
  void anUnknownKindOfCoordinatorIsInvalidAlsoWithoutPermissions() throws IOException {
    ScriptedAuthorizer.allow(permission -> false);
    try (RawClient client = node.connect()) {
      FindCoordinatorResponseData response =
          (FindCoordinatorResponseData)
              client.ask(
                  ApiKeys.FIND_COORDINATOR,
                  4,
                  new FindCoordinatorRequestData()
                      .setKeyType((byte) 5)
                      .setCoordinatorKeys(List.of("x")));

      assertThat(response.coordinators().get(0).errorCode())
          .isEqualTo(Errors.INVALID_REQUEST.code());
    }
  }

  @Test
  void anAuthorizerGetsItsOwnSettings() {
    assertThat(ScriptedAuthorizer.ownSetting()).isEqualTo("passed on");
  }

  @Test
  void recordsOfTheBrokersOwnTopicsNeedClusterAction() throws IOException {
    try (RawClient client = node.connect()) {
      node.createTopic(client, SystemTopics.REMOTE_LOG_METADATA);

      ScriptedAuthorizer.allow(permission -> permission.operation() != CLUSTER_ACTION);

      assertThat(
              WireNode.produce(client, SystemTopics.REMOTE_LOG_METADATA, WireNode.batch(1))
                  .errorCode())
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
  }
}
