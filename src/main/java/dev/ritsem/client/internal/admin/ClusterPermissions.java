package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/** The admin operations on ACLs (KIP-140) and client quotas (KIP-546). */
public final class ClusterPermissions {
  private final AdminConnection connection;

  public ClusterPermissions(AdminConnection connection) {
    this.connection = connection;
  }

  public CompletionStage<List<AclBinding>> acls(AclBindingFilter filter) {
    return connection.atAny(
        "Describing ACLs",
        ApiKeys.DESCRIBE_ACLS,
        new DescribeAclsRequest.Builder(filter).build(ApiKeys.DESCRIBE_ACLS.latestVersion()).data(),
        DescribeAclsResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "ACLs", response.errorMessage());
          return DescribeAclsResponse.aclBindings(response.resources());
        });
  }

  public CompletionStage<Done> createAcls(Collection<AclBinding> acls) {
    return connection.atAny(
        "Creating ACLs",
        ApiKeys.CREATE_ACLS,
        new CreateAclsRequestData()
            .setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList()),
        CreateAclsResponseData.class,
        response -> {
          response
              .results()
              .forEach(
                  one -> ClusterClient.throwIfFailed(one.errorCode(), "ACL", one.errorMessage()));
          return Done.getInstance();
        });
  }

  public CompletionStage<List<AclBinding>> deleteAcls(Collection<AclBindingFilter> filters) {
    return connection.atAny(
        "Deleting ACLs",
        ApiKeys.DELETE_ACLS,
        new DeleteAclsRequestData()
            .setFilters(filters.stream().map(DeleteAclsRequest::deleteAclsFilter).toList()),
        DeleteAclsResponseData.class,
        response -> {
          List<AclBinding> deleted = new ArrayList<>();
          for (var filter : response.filterResults()) {
            ClusterClient.throwIfFailed(filter.errorCode(), "ACLs", filter.errorMessage());
            for (var acl : filter.matchingAcls()) {
              ClusterClient.throwIfFailed(acl.errorCode(), "ACL", acl.errorMessage());
              deleted.add(DeleteAclsResponse.aclBinding(acl));
            }
          }
          return deleted;
        });
  }

  public CompletionStage<Set<AclOperation>> clusterOperations() {
    return connection.atAny(
        "Describing the cluster",
        ApiKeys.DESCRIBE_CLUSTER,
        new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true),
        DescribeClusterResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "cluster", response.errorMessage());
          int bits = response.clusterAuthorizedOperations();
          return Stream.of(AclOperation.values())
              .filter(operation -> (bits & (1 << operation.code())) != 0)
              .collect(Collectors.toUnmodifiableSet());
        });
  }

  public CompletionStage<Map<ClientQuotaEntity, Map<String, Double>>> quotas(
      ClientQuotaFilter filter) {
    return connection.atAny(
        "Describing quotas",
        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
        new DescribeClientQuotasRequest.Builder(filter)
            .build(ApiKeys.DESCRIBE_CLIENT_QUOTAS.latestVersion())
            .data(),
        DescribeClientQuotasResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "quotas", response.errorMessage());
          Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
          for (var entry : response.entries()) {
            Map<String, String> entity = new HashMap<>();
            entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
            Map<String, Double> values = new TreeMap<>();
            entry.values().forEach(value -> values.put(value.key(), value.value()));
            quotas.put(new ClientQuotaEntity(entity), values);
          }
          return quotas;
        });
  }

  public CompletionStage<Done> alterQuotas(ClientQuotaAlteration change, boolean validateOnly) {
    return connection.atAny(
        "Changing quotas",
        ApiKeys.ALTER_CLIENT_QUOTAS,
        new AlterClientQuotasRequest.Builder(List.of(change), validateOnly)
            .build(ApiKeys.ALTER_CLIENT_QUOTAS.latestVersion())
            .data(),
        AlterClientQuotasResponseData.class,
        response -> {
          response
              .entries()
              .forEach(one ->
                  ClusterClient.throwIfFailed(one.errorCode(), "quotas", one.errorMessage()));
          return Done.getInstance();
        });
  }
}
