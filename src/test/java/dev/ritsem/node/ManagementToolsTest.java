package dev.ritsem.node;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.broker.server.RawClient;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What consoles and monitoring tools request from a node that has groups of several kinds. Most of
 * them show nothing at all after the first error.
 */
@RitsemTest
@Timeout(180)
class ManagementToolsTest {
  private static final TopicPartition WRITTEN = new TopicPartition("orders", 0);
  private static final ConfigResource TOPIC =
      new ConfigResource(ConfigResource.Type.TOPIC, WRITTEN.topic());
  private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

  private static Admin admin;
  private static KafkaConsumer<String, String> classic;
  private static KafkaConsumer<String, String> modern;
  private static KafkaShareConsumer<String, String> share;

  @BeforeAll
  static void fill(@BootstrapServers String servers) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    admin = Admin.create(config);
    admin
        .createTopics(
            List.of(
                new NewTopic(WRITTEN.topic(), 2, (short) 1).configs(Map.of("retention.ms", "-1"))))
        .all()
        .get();
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(WRITTEN.topic(), WRITTEN.partition(), 1L, "k", "v")).get();
    }
    classic = consumer(servers, "classic");
    modern = consumer(servers, "consumer");
    share =
        new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "share"),
            new StringDeserializer(),
            new StringDeserializer());
    List<String> topics = List.of(WRITTEN.topic());
    classic.subscribe(topics);
    modern.subscribe(topics);
    share.subscribe(topics);
    awaitAsserted(() -> {
      classic.poll(Duration.ofMillis(10));
      modern.poll(Duration.ofMillis(10));
      share.poll(Duration.ofMillis(10));
      assertThat(classic.assignment()).hasSize(2);
      assertThat(modern.assignment()).hasSize(2);
      assertThat(admin.listGroups().all().get()).hasSize(3);
    });
  }

  private static KafkaConsumer<String, String> consumer(String servers, String protocol) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", servers, "group.id", protocol, "group.protocol", protocol),
        new StringDeserializer(),
        new StringDeserializer());
  }

  @AfterAll
  static void close() {
    share.close();
    modern.close();
    classic.close();
    admin.close();
  }

  /**
   * An unknown level makes Kafbat UI hide quotas and ACLs, and reset settings that it does not
   * change.
   */
  @Test
  void kafbatKnowsTheClusterAndItsVersion() throws Exception {
    DescribeClusterResult cluster =
        admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
    assertThat(cluster.clusterId().get()).isNotEmpty();
    assertThat(cluster.controller().get()).isIn(cluster.nodes().get());
    assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
        .extractingByKey("metadata.version")
        .satisfies(
            version -> assertThat(version.maxVersionLevel()).isBetween((short) 1, (short) 30));
    assertThat(admin.describeMetadataQuorum().quorumInfo().get().leaderId()).isEqualTo(1);
  }

  /** What Kafbat UI repeats every 30 seconds; AKHQ and Kafdrop do the same for their lists. */
  @Test
  void everythingCanBeReadAtOnce() throws Exception {
    Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    assertThat(topics).contains(WRITTEN.topic(), "__consumer_offsets");
    Map<String, TopicDescription> described = admin.describeTopics(topics).allTopicNames().get();
    List<ConfigResource> configs =
        topics.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name)).toList();
    assertThat(admin.describeConfigs(configs).all().get()).hasSameSizeAs(topics);
    List<TopicPartition> partitions =
        described.values().stream()
            .flatMap(topic ->
                topic.partitions().stream()
                    .map(one -> new TopicPartition(topic.name(), one.partition())))
            .toList();
    for (OffsetSpec spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest())) {
      assertThat(
              admin
                  .listOffsets(
                      partitions.stream().collect(Collectors.toMap(Function.identity(), p -> spec)))
                  .all()
                  .get())
          .hasSameSizeAs(partitions);
    }
    assertThat(admin.describeLogDirs(List.of(1)).allDescriptions().get())
        .extractingByKey(1)
        .satisfies(directories ->
            assertThat(directories.values())
                .singleElement()
                .satisfies(one -> assertThat(one.replicaInfos()).hasSameSizeAs(partitions)));
    List<String> groups =
        admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get().stream()
            .map(GroupListing::groupId)
            .toList();
    assertThat(groups).contains("classic", "consumer");
    assertThat(admin.describeConsumerGroups(groups).all().get()).hasSameSizeAs(groups);
    assertThat(
            admin
                .listConsumerGroupOffsets(
                    groups.stream()
                        .collect(
                            Collectors.toMap(
                                Function.identity(), group -> new ListConsumerGroupOffsetsSpec())))
                .all()
                .get())
        .hasSameSizeAs(groups);
  }

  /** Redpanda Console, kminion and kafka_exporter describe every group as a classic one. */
  @Test
  void groupsOfOtherKindsFailOnlyThemselves(RitsemNode node) throws Exception {
    try (RawClient client = new RawClient(node.boundEndpoints().get(0).port())) {
      ListGroupsResponseData listed =
          (ListGroupsResponseData) client.ask(ApiKeys.LIST_GROUPS, 4, new ListGroupsRequestData());
      DescribeGroupsResponseData described =
          (DescribeGroupsResponseData)
              client.ask(
                  ApiKeys.DESCRIBE_GROUPS,
                  5,
                  new DescribeGroupsRequestData()
                      .setGroups(listed.groups().stream().map(ListedGroup::groupId).toList()));
      Map<String, String> states = new HashMap<>();
      for (DescribedGroup group : described.groups()) {
        assertThat(group.errorCode()).isZero();
        states.put(group.groupId(), group.groupState());
      }
      assertThat(states)
          .containsEntry("classic", "Stable")
          .containsEntry("consumer", "Dead")
          .containsEntry("share", "Dead");
    }
  }

  /** Redpanda Console shows a page if these APIs are served. */
  @Test
  void consoleHasAllItsPages(RitsemNode node) throws Exception {
    try (RawClient client = new RawClient(node.boundEndpoints().get(0).port())) {
      ApiVersionsResponseData versions =
          (ApiVersionsResponseData)
              client.ask(
                  ApiKeys.API_VERSIONS,
                  3,
                  new ApiVersionsRequestData()
                      .setClientSoftwareName("kgo")
                      .setClientSoftwareVersion("1"));
      assertThat(versions.apiKeys().stream().map(api -> ApiKeys.forId(api.apiKey())))
          .contains(
              ApiKeys.DESCRIBE_CONFIGS,
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              ApiKeys.DESCRIBE_LOG_DIRS,
              ApiKeys.DELETE_GROUPS,
              ApiKeys.OFFSET_DELETE,
              ApiKeys.DELETE_RECORDS,
              ApiKeys.LIST_PARTITION_REASSIGNMENTS,
              ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
              ApiKeys.DESCRIBE_CLIENT_QUOTAS,
              ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
              ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
              ApiKeys.DESCRIBE_ACLS);
    }
  }

  @Test
  void akhqFindsTheFirstOffsetByTheTimeZero() throws Exception {
    assertThat(
            admin
                .listOffsets(Map.of(WRITTEN, OffsetSpec.forTimestamp(0)))
                .partitionResult(WRITTEN)
                .get()
                .offset())
        .isZero();
  }

  /** Otherwise AKHQ resets all other settings when it saves one. */
  @Test
  void settingsHaveTheirSource() throws Exception {
    Collection<ConfigEntry> entries = describe(TOPIC).entries();

    assertThat(entries)
        .filteredOn(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .extracting(ConfigEntry::name)
        .contains("retention.ms");
    assertThat(entries).noneMatch(entry -> entry.source() == ConfigSource.UNKNOWN);
  }

  /** AKHQ resets the offsets of a group with a consumer that never joins it. */
  @Test
  void offsetsCanBeResetWithoutJoining(@BootstrapServers String servers) throws Exception {
    try (KafkaConsumer<String, String> outsider =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", servers, "group.id", "reset"),
            new StringDeserializer(),
            new StringDeserializer())) {
      outsider.commitSync(Map.of(WRITTEN, new OffsetAndMetadata(1)));
    }

    assertThat(admin.listConsumerGroupOffsets("reset").partitionsToOffsetAndMetadata().get())
        .containsEntry(WRITTEN, new OffsetAndMetadata(1));
  }

  /** The one error that makes every tool hide its page of ACLs. */
  @Test
  void aclsAreSaidToBeDisabled() {
    assertThatThrownBy(() -> admin.describeAcls(AclBindingFilter.ANY).values().get())
        .hasCauseInstanceOf(SecurityDisabledException.class);
  }

  /** Cruise Control waits until it reads the throttle that it has set, and that it has removed. */
  @Test
  void throttlesOfMovesCanBeReadBack() throws Exception {
    String rate = "leader.replication.throttled.rate";
    String replicas = "leader.replication.throttled.replicas";

    alter(BROKER, rate, "1000000", OpType.SET);
    alter(TOPIC, replicas, "0:1", OpType.SET);

    assertThat(describe(BROKER).get(rate))
        .returns("1000000", ConfigEntry::value)
        .returns(ConfigSource.DYNAMIC_BROKER_CONFIG, ConfigEntry::source);
    assertThat(describe(TOPIC).get(replicas).value()).isEqualTo("0:1");

    alter(BROKER, rate, null, OpType.DELETE);
    alter(TOPIC, replicas, null, OpType.DELETE);

    assertThat(describe(BROKER).get(rate)).isNull();
    assertThat(describe(TOPIC).get(replicas).source()).isEqualTo(ConfigSource.DEFAULT_CONFIG);
  }

  private static void alter(
      ConfigResource resource, String name, @Nullable String value, OpType type) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), type))))
        .all()
        .get();
  }

  private static Config describe(ConfigResource resource) throws Exception {
    return Objects.requireNonNull(
        admin.describeConfigs(List.of(resource)).all().get().get(resource));
  }
}
