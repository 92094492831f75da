package dev.ritsem.broker.backup;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedAccess;
import dev.ritsem.broker.copy.ScramUsers;
import dev.ritsem.broker.copy.SourceConfigs;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.QuotaEntities;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ConfigRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/** Reads the configs and the access rules of a cluster. Its methods throw a KafkaException. */
public record SourceCatalogue(ClusterClient cluster, BackupThreads threads) {
  private static final int RESOURCES_PER_REQUEST_MAX = 100;

  /** Leaves out the topics that cannot be described, and says why. */
  public Map<String, SourceConfigs> topicConfigs(
      List<String> topics, BiConsumer<String, Errors> refused) {
    Map<String, SourceConfigs> all = new TreeMap<>();
    describe(
        ConfigResource.Type.TOPIC,
        topics,
        result -> {
          if (result.errorCode() == ErrorCode.NONE.code()) {
            all.put(result.resourceName(), SourceConfigs.of(result.configs()));
          } else {
            refused.accept(result.resourceName(), Errors.forCode(result.errorCode()));
          }
        });
    return all;
  }

  /** Brokers do not reveal sensitive values. */
  public Map<String, String> clusterConfigs() {
    return dynamic(
            ConfigResource.Type.BROKER, List.of(""), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
        .getOrDefault("", Map.of());
  }

  /** Apache Kafka lists them from 4.1 on. */
  public Map<String, Map<String, String>> groupConfigs() {
    ListConfigResourcesRequestData request =
        new ListConfigResourcesRequestData()
            .setResourceTypes(List.of(ConfigResource.Type.GROUP.id()));
    ListConfigResourcesResponseData listed;
    try {
      listed =
          threads.await(
              cluster.atAny(
                  ApiKeys.LIST_CONFIG_RESOURCES, request, ListConfigResourcesResponseData.class));
    } catch (UnsupportedVersionException e) {
      return Map.of();
    }
    ClusterClient.throwIfFailed(listed.errorCode(), "Group configs", null);
    return dynamic(
        ConfigResource.Type.GROUP,
        listed.configResources().stream()
            .filter(one -> one.resourceType() == ConfigResource.Type.GROUP.id())
            .map(one -> one.resourceName())
            .toList(),
        ConfigSource.GROUP_CONFIG);
  }

  private Map<String, Map<String, String>> dynamic(
      ConfigResource.Type type, List<String> names, ConfigSource source) {
    Map<String, Map<String, String>> all = new TreeMap<>();
    describe(
        type,
        names,
        result -> {
          ClusterClient.throwIfFailed(
              result.errorCode(), result.resourceName(), result.errorMessage());
          for (DescribeConfigsResourceResult config : result.configs()) {
            if (config.configSource() == source.id() && config.value() != null) {
              all.computeIfAbsent(result.resourceName(), first -> new TreeMap<>())
                  .put(config.name(), config.value());
            }
          }
        });
    return all;
  }

  private void describe(
      ConfigResource.Type type, List<String> names, Consumer<DescribeConfigsResult> reader) {
    for (List<String> some : ClusterClient.parts(names, RESOURCES_PER_REQUEST_MAX)) {
      threads
          .await(
              cluster.atAny(
                  ApiKeys.DESCRIBE_CONFIGS,
                  ConfigRequests.describe(type, some, null),
                  DescribeConfigsResponseData.class))
          .results()
          .forEach(reader);
    }
  }

  public SavedAccess access() {
    ScramUsers users = threads.await(ScramUsers.read(cluster));
    SortedSet<String> hidden =
        users.names().stream()
            .map(CredentialName::user)
            .collect(Collectors.toCollection(TreeSet::new));
    users.readable().forEach(one -> hidden.remove(one.user()));
    return new SavedAccess(acls(), quotas(), users.readable(), List.copyOf(hidden));
  }

  private List<AclRecord> acls() {
    DescribeAclsResponseData response =
        threads.await(
            cluster.atAny(
                ApiKeys.DESCRIBE_ACLS,
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data(),
                DescribeAclsResponseData.class));
    if (response.errorCode() == ErrorCode.SECURITY_DISABLED.code()) {
      return List.of();
    }
    ClusterClient.throwIfFailed(response.errorCode(), "ACLs", null);
    return response.resources().stream()
        .flatMap(resource ->
            resource.acls().stream()
                .map(acl ->
                    new AclRecord(
                        resource.resourceType(),
                        resource.patternType(),
                        resource.resourceName(),
                        acl.principal(),
                        acl.host(),
                        acl.operation(),
                        acl.permissionType())))
        .sorted()
        .toList();
  }

  private List<ClientQuota> quotas() {
    DescribeClientQuotasResponseData response =
        threads.await(
            cluster.atAny(
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                new DescribeClientQuotasRequestData(),
                DescribeClientQuotasResponseData.class));
    ClusterClient.throwIfFailed(response.errorCode(), "Client quotas", null);
    List<ClientQuota> all = new ArrayList<>();
    for (var entry :
        Objects.requireNonNullElse(
            response.entries(), List.<DescribeClientQuotasResponseData.EntryData>of())) {
      Map<String, @Nullable String> names = new TreeMap<>();
      entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
      Map<String, Double> values = new TreeMap<>();
      entry.values().forEach(quota -> values.put(quota.key(), quota.value()));
      all.add(new ClientQuota(QuotaEntities.of(names), values));
    }
    return all;
  }
}
