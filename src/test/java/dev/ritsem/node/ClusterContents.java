package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.KafkaData;
import dev.ritsem.testing.Patience;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * All that a cluster contains, a line for each thing, read with Kafka's own clients: so two
 * clusters can be compared, whichever broker they run.
 */
public final class ClusterContents implements AutoCloseable {
  private static final Set<ConfigEntry.ConfigSource> OWN =
      EnumSet.of(
          ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG);

  private final String servers;
  private final Admin admin;
  private final List<String> lines = new ArrayList<>();

  private ClusterContents(String servers) {
    this.servers = servers;
    this.admin = Admin.create(Map.of("bootstrap.servers", servers));
  }

  /** The lines, ordered within each kind. */
  public static List<String> of(String servers) throws Exception {
    try (ClusterContents contents = new ClusterContents(servers)) {
      contents.read();
      return contents.lines;
    }
  }

  /**
   * The lines of a cluster on {@link KafkaData}, once it has aborted the transaction that is open
   * there. That has timed out long ago, so its coordinator aborts it soon after a start.
   */
  public static List<String> afterAbort(String servers) {
    List<String> lines = new ArrayList<>();
    Patience.awaitAsserted(() -> {
      lines.clear();
      lines.addAll(of(servers));
      assertThat(lines)
          .anyMatch(line -> line.startsWith("transaction pay-open state=CompleteAbort"));
    });
    return lines;
  }

  @Override
  public void close() {
    admin.close();
  }

  private void read() throws Exception {
    lines.add("cluster " + admin.describeCluster().clusterId().get());
    Set<String> names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    Map<String, TopicDescription> topics =
        new TreeMap<>(admin.describeTopics(names).allTopicNames().get());
    topics
        .values()
        .forEach(topic ->
            lines.add(
                "topic %s id=%s partitions=%d replicas=%d"
                    .formatted(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions().size(),
                        topic.partitions().get(0).replicas().size())));
    addSorted(configs(names));
    addSorted(
        admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
            .map(acl ->
                "acl %s %s %s %s %s %s %s"
                    .formatted(
                        acl.pattern().resourceType(),
                        acl.pattern().patternType(),
                        acl.pattern().name(),
                        acl.entry().principal(),
                        acl.entry().host(),
                        acl.entry().operation(),
                        acl.entry().permissionType()))
            .toList());
    List<String> users = new ArrayList<>();
    admin
        .describeUserScramCredentials()
        .all()
        .get()
        .forEach((user, credentials) ->
            credentials
                .credentialInfos()
                .forEach(one ->
                    users.add("user %s %s %d".formatted(user, one.mechanism(), one.iterations()))));
    addSorted(users);
    List<String> quotas = new ArrayList<>();
    admin
        .describeClientQuotas(ClientQuotaFilter.all())
        .entities()
        .get()
        .forEach((entity, values) ->
            quotas.add("quota " + new TreeMap<>(entity.entries()) + " " + new TreeMap<>(values)));
    addSorted(quotas);
    addSorted(groups());
    addSorted(transactions());
    for (TopicDescription topic : topics.values()) {
      if (!topic.isInternal()) {
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
          records(new TopicPartition(topic.name(), partition), "read_uncommitted");
          records(new TopicPartition(topic.name(), partition), "read_committed");
        }
      }
    }
  }

  private void addSorted(Collection<String> unordered) {
    unordered.stream().sorted().forEach(lines::add);
  }

  private List<String> configs(Set<String> topics) throws Exception {
    List<ConfigResource> resources = new ArrayList<>();
    topics.forEach(name -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, name)));
    resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
    for (Node node : admin.describeCluster().nodes().get()) {
      resources.add(new ConfigResource(ConfigResource.Type.BROKER, node.idString()));
    }
    resources.addAll(configsOfGroupsAndClients());
    List<String> configs = new ArrayList<>();
    admin
        .describeConfigs(resources)
        .all()
        .get()
        .forEach((resource, config) ->
            config.entries().stream()
                .filter(entry -> isOwn(resource, entry.source()))
                .forEach(entry ->
                    configs.add(
                        "config %s %s %s=%s"
                            .formatted(
                                resource.type(),
                                resource.isDefault() ? "<default>" : resource.name(),
                                entry.name(),
                                plain(entry.value())))));
    return configs;
  }

  private Collection<ConfigResource> configsOfGroupsAndClients() throws Exception {
    try {
      return admin
          .listConfigResources(
              Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS),
              new ListConfigResourcesOptions())
          .all()
          .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnsupportedVersionException) {
        // Kafka before 4.1 lists those of clients only.
        return List.of();
      }
      throw e;
    }
  }

  /** Kafka writes some numbers as 5.0E7. */
  private static String plain(String value) {
    return value.matches("\\d\\.\\d+E\\d+") ? new BigDecimal(value).toPlainString() : value;
  }

  /** Whether the value was set for this resource, and not for all brokers. */
  private static boolean isOwn(ConfigResource resource, ConfigEntry.ConfigSource source) {
    return switch (resource.type()) {
      case TOPIC -> source == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
      case BROKER ->
          source
              == (resource.isDefault()
                  ? ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                  : ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG);
      default -> OWN.contains(source);
    };
  }

  private List<String> groups() throws Exception {
    List<String> groups = new ArrayList<>();
    for (GroupListing group : admin.listGroups().all().get()) {
      String id = group.groupId();
      String type = group.type().map(Object::toString).orElse("?");
      if (type.equals("Share")) {
        admin
            .listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(id)
            .get()
            .forEach((partition, offset) ->
                groups.add(
                    "group %s Share %s start=%d".formatted(id, partition, offset.startOffset())));
      } else {
        admin
            .listConsumerGroupOffsets(id)
            .partitionsToOffsetAndMetadata()
            .get()
            .forEach((partition, offset) ->
                groups.add(
                    "group %s %s %s offset=%d leaderEpoch=%d metadata=%s"
                        .formatted(
                            id,
                            type,
                            partition,
                            offset.offset(),
                            offset.leaderEpoch().orElse(-1),
                            offset.metadata())));
      }
    }
    return groups;
  }

  private List<String> transactions() throws Exception {
    List<String> ids =
        admin.listTransactions().all().get().stream()
            .map(TransactionListing::transactionalId)
            .toList();
    List<String> transactions = new ArrayList<>();
    admin
        .describeTransactions(ids)
        .all()
        .get()
        .forEach((id, one) ->
            transactions.add(
                "transaction %s state=%s producerId=%d epoch=%d partitions=%s"
                    .formatted(
                        id,
                        one.state(),
                        one.producerId(),
                        one.producerEpoch(),
                        new TreeSet<>(
                            one.topicPartitions().stream().map(Object::toString).toList()))));
    return transactions;
  }

  private void records(TopicPartition partition, String isolation) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            servers,
            "isolation.level",
            isolation,
            "allow.auto.create.topics",
            false,
            // Closing waits for the last fetch, which finds no records.
            "fetch.max.wait.ms",
            10);
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      List<TopicPartition> only = List.of(partition);
      consumer.assign(only);
      consumer.seekToBeginning(only);
      long start = consumer.beginningOffsets(only).values().iterator().next();
      long end = consumer.endOffsets(only).values().iterator().next();
      CRC32C checksum = new CRC32C();
      long count = 0;
      while (consumer.position(partition) < end) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(500))) {
          count++;
          checksum.update(line(record).getBytes(StandardCharsets.UTF_8));
        }
      }
      lines.add(
          "records %s %s start=%d end=%d count=%d crc32c=%x"
              .formatted(partition, isolation, start, end, count, checksum.getValue()));
    }
  }

  private static String line(ConsumerRecord<byte[], byte[]> record) {
    String headers =
        Arrays.stream(record.headers().toArray())
            .map(header -> header.key() + "=" + text(header.value()))
            .collect(Collectors.joining(","));
    return "%d|%d|%s|%s|%s\n"
        .formatted(
            record.offset(), record.timestamp(), text(record.key()), text(record.value()), headers);
  }

  private static String text(byte @Nullable [] bytes) {
    return bytes == null ? "<null>" : new String(bytes, StandardCharsets.UTF_8);
  }
}
