package dev.ritsem.server.handler;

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

import dev.ritsem.metadata.balance.BalanceRequest.Command;
import dev.ritsem.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.metadata.topic.TopicImage;
import dev.ritsem.protocol.RequestEncoder;
import dev.ritsem.server.BalancerCommand;
import dev.ritsem.server.RawClient;
import dev.ritsem.server.handler.ScriptedAuthorizer.Right;
import dev.ritsem.testing.Patience;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every served API, at every version, with and without each of the rights that it needs. */
@Timeout(120)
class AccessRightsTest {
  private static final String SECRET = "secret";
  private static final Set<Errors> DENIALS =
      Set.of(
          Errors.TOPIC_AUTHORIZATION_FAILED,
          Errors.GROUP_AUTHORIZATION_FAILED,
          Errors.CLUSTER_AUTHORIZATION_FAILED,
          Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

  /** The rights that a request needs, by API: from a version on, up to the next entry. */
  private static final Map<ApiKeys, NavigableMap<Integer, List<Right>>> RIGHTS =
      new EnumMap<>(ApiKeys.class);

  static {
    needs(ApiKeys.PRODUCE, right(WRITE, TRANSACTIONAL_ID), right(WRITE, TOPIC));
    needs(ApiKeys.FETCH, right(READ, TOPIC));
    needs(ApiKeys.LIST_OFFSETS, right(DESCRIBE, TOPIC));
    needs(ApiKeys.METADATA, right(DESCRIBE, TOPIC));
    needs(ApiKeys.OFFSET_COMMIT, right(READ, GROUP), right(READ, TOPIC));
    needs(ApiKeys.OFFSET_FETCH, right(DESCRIBE, GROUP), right(DESCRIBE, TOPIC));
    needs(ApiKeys.FIND_COORDINATOR, right(DESCRIBE, GROUP));
    needs(ApiKeys.JOIN_GROUP, right(READ, GROUP));
    needs(ApiKeys.HEARTBEAT, right(READ, GROUP));
    needs(ApiKeys.LEAVE_GROUP, right(READ, GROUP));
    needs(ApiKeys.SYNC_GROUP, right(READ, GROUP));
    needs(ApiKeys.DESCRIBE_GROUPS, right(DESCRIBE, GROUP));
    needs(ApiKeys.LIST_GROUPS);
    needs(ApiKeys.SASL_HANDSHAKE);
    needs(ApiKeys.SASL_AUTHENTICATE);
    needs(ApiKeys.API_VERSIONS);
    needs(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS);
    needs(ApiKeys.PUSH_TELEMETRY);
    // What is in it needs others: see RegistryEnvelopeTest and UserBrokersTest.
    needs(ApiKeys.ENVELOPE, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.CREATE_TOPICS, right(CREATE, TOPIC));
    needs(ApiKeys.DELETE_TOPICS, right(DESCRIBE, TOPIC), right(DELETE, TOPIC));
    needs(ApiKeys.DELETE_RECORDS, right(DELETE, TOPIC));
    needs(ApiKeys.INIT_PRODUCER_ID, right(WRITE, TRANSACTIONAL_ID));
    needs(ApiKeys.OFFSET_FOR_LEADER_EPOCH, right(DESCRIBE, TOPIC));
    needs(ApiKeys.ADD_PARTITIONS_TO_TXN, right(WRITE, TRANSACTIONAL_ID), right(WRITE, TOPIC));
    from(4, ApiKeys.ADD_PARTITIONS_TO_TXN, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.ADD_OFFSETS_TO_TXN, right(WRITE, TRANSACTIONAL_ID), right(READ, GROUP));
    needs(ApiKeys.END_TXN, right(WRITE, TRANSACTIONAL_ID));
    needs(ApiKeys.WRITE_TXN_MARKERS, right(CLUSTER_ACTION, CLUSTER));
    needs(
        ApiKeys.TXN_OFFSET_COMMIT,
        right(WRITE, TRANSACTIONAL_ID),
        right(READ, GROUP),
        right(READ, TOPIC));
    needs(ApiKeys.DESCRIBE_ACLS, right(DESCRIBE, CLUSTER));
    needs(ApiKeys.CREATE_ACLS, right(ALTER, CLUSTER));
    needs(ApiKeys.DELETE_ACLS, right(ALTER, CLUSTER));
    needs(ApiKeys.DESCRIBE_CONFIGS, right(DESCRIBE_CONFIGS, TOPIC));
    needs(ApiKeys.ALTER_CONFIGS, right(ALTER_CONFIGS, TOPIC));
    needs(ApiKeys.INCREMENTAL_ALTER_CONFIGS, right(ALTER_CONFIGS, TOPIC));
    // Before version 3 the response has no error: it lists nothing.
    needs(ApiKeys.DESCRIBE_LOG_DIRS);
    from(3, ApiKeys.DESCRIBE_LOG_DIRS, right(DESCRIBE, CLUSTER));
    needs(ApiKeys.ALTER_REPLICA_LOG_DIRS, right(ALTER, CLUSTER));
    needs(ApiKeys.CREATE_PARTITIONS, right(ALTER, TOPIC));
    // Tokens require another kind of authentication, independent of the client's rights.
    needs(ApiKeys.CREATE_DELEGATION_TOKEN);
    needs(ApiKeys.RENEW_DELEGATION_TOKEN);
    needs(ApiKeys.EXPIRE_DELEGATION_TOKEN);
    needs(ApiKeys.DESCRIBE_DELEGATION_TOKEN);
    needs(ApiKeys.DELETE_GROUPS, right(DELETE, GROUP));
    needs(ApiKeys.ELECT_LEADERS, right(ALTER, CLUSTER));
    needs(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, right(ALTER, CLUSTER));
    needs(ApiKeys.LIST_PARTITION_REASSIGNMENTS, right(DESCRIBE, CLUSTER));
    needs(ApiKeys.OFFSET_DELETE, right(DELETE, GROUP), right(READ, TOPIC));
    needs(ApiKeys.DESCRIBE_CLIENT_QUOTAS, right(DESCRIBE_CONFIGS, CLUSTER));
    needs(ApiKeys.ALTER_CLIENT_QUOTAS, right(ALTER_CONFIGS, CLUSTER));
    needs(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, right(DESCRIBE, CLUSTER));
    needs(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, right(ALTER, CLUSTER));
    needs(ApiKeys.DESCRIBE_QUORUM, right(DESCRIBE, CLUSTER));
    needs(ApiKeys.ADD_RAFT_VOTER, right(ALTER, CLUSTER));
    needs(ApiKeys.REMOVE_RAFT_VOTER, right(ALTER, CLUSTER));
    needs(ApiKeys.UPDATE_FEATURES, right(ALTER, CLUSTER));
    needs(ApiKeys.DESCRIBE_CLUSTER);
    needs(ApiKeys.DESCRIBE_PRODUCERS, right(READ, TOPIC));
    needs(ApiKeys.UNREGISTER_BROKER, right(ALTER, CLUSTER));
    needs(ApiKeys.UNREGISTER_CONTROLLER, right(ALTER, CLUSTER));
    needs(ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, right(READ, GROUP));
    needs(ApiKeys.DESCRIBE_TRANSACTIONS, right(DESCRIBE, TRANSACTIONAL_ID));
    needs(ApiKeys.LIST_TRANSACTIONS);
    needs(ApiKeys.CONSUMER_GROUP_HEARTBEAT, right(READ, GROUP), right(DESCRIBE, TOPIC));
    needs(ApiKeys.CONSUMER_GROUP_DESCRIBE, right(DESCRIBE, GROUP));
    needs(ApiKeys.SHARE_GROUP_HEARTBEAT, right(READ, GROUP), right(DESCRIBE, TOPIC));
    needs(ApiKeys.SHARE_GROUP_DESCRIBE, right(DESCRIBE, GROUP));
    needs(ApiKeys.SHARE_FETCH, right(READ, GROUP), right(READ, TOPIC));
    // The sample has no session, so that no topic is looked at.
    needs(ApiKeys.SHARE_ACKNOWLEDGE, right(READ, GROUP));
    needs(ApiKeys.INITIALIZE_SHARE_GROUP_STATE, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.READ_SHARE_GROUP_STATE, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.WRITE_SHARE_GROUP_STATE, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.DELETE_SHARE_GROUP_STATE, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, right(CLUSTER_ACTION, CLUSTER));
    needs(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, right(DESCRIBE, GROUP), right(DESCRIBE, TOPIC));
    needs(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, right(READ, GROUP), right(READ, TOPIC));
    // The group of the sample is missing, so that its topics do not matter.
    needs(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, right(DELETE, GROUP));
    needs(ApiKeys.STREAMS_GROUP_HEARTBEAT, right(READ, GROUP), right(DESCRIBE, TOPIC));
    needs(ApiKeys.STREAMS_GROUP_DESCRIBE, right(DESCRIBE, GROUP));
    needs(ApiKeys.LIST_CONFIG_RESOURCES, right(DESCRIBE_CONFIGS, CLUSTER));
    needs(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, right(DESCRIBE, TOPIC));
  }

  /** Rights that do as well as the needed ones. */
  private static final Map<ApiKeys, Set<Right>> ALTERNATIVES =
      Map.of(
          ApiKeys.CREATE_TOPICS, Set.of(right(CREATE, CLUSTER)),
          ApiKeys.DELETE_TOPICS, Set.of(right(DELETE, CLUSTER)),
          ApiKeys.OFFSET_FOR_LEADER_EPOCH, Set.of(right(CLUSTER_ACTION, CLUSTER)),
          ApiKeys.WRITE_TXN_MARKERS, Set.of(right(ALTER, CLUSTER)));

  @TempDir private static Path directory;
  private static WireNode node;
  private static Uuid topicId;
  private static List<ApiVersion> served;

  private static Right right(AclOperation operation, ResourceType type) {
    return new Right(operation, type);
  }

  private static void needs(ApiKeys api, Right... rights) {
    from(0, api, rights);
  }

  private static void from(int version, ApiKeys api, Right... rights) {
    RIGHTS.computeIfAbsent(api, first -> new TreeMap<>()).put(version, List.of(rights));
  }

  @BeforeAll
  static void start() throws IOException {
    ScriptedAuthorizer.allow(right -> true);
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
    Patience.await(
        () ->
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
    ScriptedAuthorizer.allow(right -> true);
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
  void anApiNeedsEachOfItsRights(ApiVersion range) throws IOException {
    ApiKeys api = ApiKeys.forId(range.apiKey());
    NavigableMap<Integer, List<Right>> rights = RIGHTS.get(api);
    assertThat(rights).as("the rights of " + api).isNotNull();
    for (short version = first(range); version <= range.maxVersion(); version++) {
      List<Right> needed = rights.floorEntry((int) version).getValue();
      ScriptedAuthorizer.allow(needed::contains);
      assertThat(denials(api, version)).as("%s %d with its rights", api, version).isEmpty();
      Set<Right> alternatives = ALTERNATIVES.getOrDefault(api, Set.of());
      for (Right missing : needed) {
        ScriptedAuthorizer.allow(right -> !right.equals(missing) && !alternatives.contains(right));
        assertThat(denials(api, version))
            .as("%s %d with every right but %s", api, version, missing)
            .containsExactly(error(missing.type()));
      }
      for (Right alternative : alternatives) {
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

  /** Requests of one API may need different rights: those that the samples do not have. */
  private static Map<ApiMessage, Right> variants() {
    Map<ApiMessage, Right> variants = new LinkedHashMap<>();
    ConfigResource.Type[] ofCluster = {
      ConfigResource.Type.BROKER,
      ConfigResource.Type.BROKER_LOGGER,
      ConfigResource.Type.CLIENT_METRICS
    };
    for (ConfigResource.Type type : ofCluster) {
      variants.put(describeConfigs(type), right(DESCRIBE_CONFIGS, CLUSTER));
      variants.put(alterConfigs(type), right(ALTER_CONFIGS, CLUSTER));
    }
    variants.put(describeConfigs(ConfigResource.Type.GROUP), right(DESCRIBE_CONFIGS, GROUP));
    variants.put(alterConfigs(ConfigResource.Type.GROUP), right(ALTER_CONFIGS, GROUP));
    variants.put(
        BalancerCommand.request(new ControlBalancer(Command.RESUME, List.of())),
        right(ALTER, CLUSTER));
    variants.put(
        findCoordinator(CoordinatorType.TRANSACTION, "x"), right(DESCRIBE, TRANSACTIONAL_ID));
    variants.put(
        findCoordinator(CoordinatorType.SHARE, "x:" + topicId + ":0"),
        right(CLUSTER_ACTION, CLUSTER));
    variants.put(
        new FetchRequestData()
            .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2))
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopicId(topicId)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition())))),
        right(CLUSTER_ACTION, CLUSTER));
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
  void theSubjectOfARequestDecidesWhichRightItNeeds() throws IOException {
    for (Map.Entry<ApiMessage, Right> variant : variants().entrySet()) {
      ApiMessage request = variant.getKey();
      ApiKeys api = ApiKeys.forId(request.apiKey());
      short version = newest(api);
      Right needed = variant.getValue();

      ScriptedAuthorizer.allow(right -> !right.equals(needed));
      assertThat(denials(api, version, RequestEncoder.encode(api, version, 1, "raw", request)))
          .as("%s with every right but %s", request, needed)
          .containsExactly(
              api == ApiKeys.FETCH ? Errors.TOPIC_AUTHORIZATION_FAILED : error(needed.type()));
      ScriptedAuthorizer.allow(right -> true);
      assertThat(denials(api, version, RequestEncoder.encode(api, version, 1, "raw", request)))
          .as("%s with every right", request)
          .isEmpty();
    }
  }

  @Test
  void aProducerWithoutTransactionsMayWriteSomewhere() throws IOException {
    short version = newest(ApiKeys.INIT_PRODUCER_ID);
    InitProducerIdRequestData request =
        new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1_000);

    for (Right enough : List.of(right(WRITE, TOPIC), right(IDEMPOTENT_WRITE, CLUSTER))) {
      ScriptedAuthorizer.allow(enough::equals);
      assertThat(
              denials(
                  ApiKeys.INIT_PRODUCER_ID,
                  version,
                  RequestEncoder.encode(ApiKeys.INIT_PRODUCER_ID, version, 1, "raw", request)))
          .as("with %s", enough)
          .isEmpty();
    }
    ScriptedAuthorizer.allow(right(READ, TOPIC)::equals);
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
    ScriptedAuthorizer.allow(right -> false);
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
  void anUnknownKindOfCoordinatorIsInvalidAlsoWithoutRights() throws IOException {
    ScriptedAuthorizer.allow(right -> false);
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
      node.createTopic(client, TopicImage.REMOTE_LOG_METADATA);

      ScriptedAuthorizer.allow(right -> right.operation() != CLUSTER_ACTION);

      assertThat(
              WireNode.produce(client, TopicImage.REMOTE_LOG_METADATA, WireNode.batch(1))
                  .errorCode())
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
  }
}
