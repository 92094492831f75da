package dev.ritsem.broker.link;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.copy.InTurn;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.quota.QuotaEntities;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.quota.QuotaKey;
import dev.ritsem.broker.security.access.AclBindings;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.jspecify.annotations.Nullable;

/** Copies the ACLs and client quotas of a link's source. On the link's thread. */
final class SourceAccess {
  private final LinkDefinition link;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final SourceCluster source;

  private long aclsOnlyHere;

  SourceAccess(
      LinkDefinition link, RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.link = link;
    this.node = node;
    this.thread = thread;
    this.source = source;
  }

  /** Completes with a problem for each ACL and quota that it does not copy. */
  CompletionStage<List<String>> follow() {
    List<String> problems = new ArrayList<>();
    return source
        .ask(SourceAccess::readAcls)
        .thenComposeAsync(acls -> followAcls(acls, problems), thread)
        .thenComposeAsync(followed -> source.ask(SourceAccess::readQuotas), thread)
        .thenComposeAsync(quotas -> followQuotas(quotas, problems), thread)
        .thenApply(followed -> problems);
  }

  /** The source of a reversed link may have revoked ACLs while no link ran. */
  Optional<String> notice() {
    return Optional.of(
            "ACLs that exist only here, and stay even if the source has deleted them: %s."
                .formatted(aclsOnlyHere))
        .filter(text -> aclsOnlyHere > 0);
  }

  private static CompletionStage<DescribeAclsResponseData> readAcls(ClusterClient cluster) {
    return cluster.atAny(
        ApiKeys.DESCRIBE_ACLS,
        new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data(),
        DescribeAclsResponseData.class);
  }

  private static CompletionStage<DescribeClientQuotasResponseData> readQuotas(
      ClusterClient cluster) {
    return cluster.atAny(
        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
        new DescribeClientQuotasRequestData(),
        DescribeClientQuotasResponseData.class);
  }

  /** What the source has revoked is revoked even if the rest cannot be copied. */
  private CompletionStage<Void> followAcls(
      DescribeAclsResponseData response, List<String> problems) {
    if (response.errorCode() == ErrorCode.SECURITY_DISABLED.code()) {
      return CompletableFuture.completedFuture(null);
    }
    ClusterClient.throwIfFailed(response.errorCode(), "The source's ACLs", null);
    SortedSet<AclRecord> acls = new TreeSet<>();
    for (AclBinding acl : DescribeAclsResponse.aclBindings(response.resources())) {
      try {
        acls.add(AclBindings.newRecord(acl));
      } catch (InvalidRequestException e) {
        problems.add(
            "No ACL is added, because %s is not supported: %s".formatted(acl, e.getMessage()));
      }
    }
    AccessDifference difference = new AccessDifference(node.images().current(), link);
    aclsOnlyHere = link.reverses() ? difference.onlyHere(acls) : 0;
    List<CopyAccess> revocations = difference.revocations(acls, AclPermissionType.ALLOW);
    return apply(problems.isEmpty() ? difference.ofAcls(acls) : revocations)
        .exceptionallyCompose(failure ->
            apply(revocations).thenCompose(done -> CompletableFuture.failedStage(failure)));
  }

  private CompletionStage<Void> followQuotas(
      DescribeClientQuotasResponseData response, List<String> problems) {
    ClusterClient.throwIfFailed(response.errorCode(), "The source's quotas", null);
    SortedMap<QuotaEntity, Map<String, Double>> quotas = new TreeMap<>();
    for (EntryData entry : Objects.requireNonNullElse(response.entries(), List.<EntryData>of())) {
      Map<String, @Nullable String> names = new TreeMap<>();
      entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
      for (ValueData quota : entry.values()) {
        if (isSupported(names, quota)) {
          quotas
              .computeIfAbsent(QuotaEntities.of(names), first -> new TreeMap<>())
              .put(quota.key(), quota.value());
        } else {
          problems.add(
              "The quota %s=%s of %s is not supported."
                  .formatted(quota.key(), quota.value(), describe(names)));
        }
      }
    }
    AccessDifference difference = new AccessDifference(node.images().current(), link);
    for (QuotaEntity entity : difference.conflicts(quotas)) {
      problems.add(
          "This cluster has its own quotas for %s. Delete them to copy the source's."
              .formatted(describe(QuotaEntities.names(entity))));
    }
    return apply(difference.ofQuotas(quotas));
  }

  private static boolean isSupported(Map<String, @Nullable String> names, ValueData quota) {
    QuotaEntity entity = QuotaEntities.of(names);
    boolean ofAddress = entity.ip() != null;
    return (ofAddress ? names.size() == 1 : !names.isEmpty())
        && QuotaEntities.names(entity).equals(names)
        && QuotaKey.of(quota.key(), ofAddress)
            .filter(key -> quota.value() > 0 && quota.value() <= key.highest())
            .isPresent();
  }

  private static String describe(Map<String, @Nullable String> names) {
    return names.entrySet().stream()
        .map(part ->
            part.getValue() == null
                ? "the default " + part.getKey()
                : part.getKey() + " " + part.getValue())
        .collect(Collectors.joining(" with "));
  }

  private CompletionStage<Void> apply(List<CopyAccess> requests) {
    return InTurn.each(
        requests, one -> node.controller().ask(one).thenAccept(changes -> {}), thread);
  }
}
