package dev.ritsem.broker.backup.restore;

import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.copy.ScramUsers;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.QuotaEntities;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.ConfigRequests;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Restores what a cluster has besides topics and offsets. Each step can be repeated. */
record RestoredRules(RestoreTarget target) {
  private static final int ENTRIES_PER_REQUEST_MAX = 500;

  void acls(List<AclRecord> acls) {
    for (List<AclRecord> some : ClusterClient.parts(acls, ENTRIES_PER_REQUEST_MAX)) {
      target.send(
          "restoring the ACLs (--skip access leaves them out)",
          ApiKeys.CREATE_ACLS,
          new CreateAclsRequestData()
              .setCreations(some.stream().map(RestoredRules::creationOf).toList()),
          CreateAclsResponseData.class,
          response ->
              response
                  .results()
                  .forEach(one ->
                      ClusterClient.throwIfFailed(one.errorCode(), "ACL", one.errorMessage())));
    }
  }

  private static AclCreation creationOf(AclRecord acl) {
    return new AclCreation()
        .setResourceType((byte) acl.resourceType())
        .setResourcePatternType((byte) acl.patternType())
        .setResourceName(acl.resourceName())
        .setPrincipal(acl.principal())
        .setHost(acl.host())
        .setOperation((byte) acl.operation())
        .setPermissionType((byte) acl.permission());
  }

  /** The cluster's own users keep their passwords: its brokers and this restore may need them. */
  void users(List<ScramRecord> credentials) {
    if (credentials.isEmpty()) {
      return;
    }
    ScramUsers present =
        target.retrying(
            "reading the users", () -> target.threads().await(ScramUsers.read(target.cluster())));
    Map<String, List<ScramRecord>> saved =
        credentials.stream().collect(Collectors.groupingBy(ScramRecord::user));
    SortedSet<String> own =
        present.readable().stream()
            .filter(one -> !saved.getOrDefault(one.user(), List.of(one)).contains(one))
            .map(ScramRecord::user)
            .collect(Collectors.toCollection(TreeSet::new));
    List<ScramRecord> missing =
        credentials.stream().filter(one -> !own.contains(one.user())).toList();
    for (List<ScramRecord> some : ClusterClient.parts(missing, ENTRIES_PER_REQUEST_MAX)) {
      var _ =
          target.call(
              "restoring the users", RitsemCalls.RESTORE_CREDENTIALS, ScramUsers.report(some));
    }
    if (!own.isEmpty()) {
      target
          .notices()
          .accept(
              "These users keep the passwords that they have in this cluster: "
                  + String.join(", ", own));
    }
  }

  void quotas(List<ClientQuota> quotas) {
    for (List<ClientQuota> some : ClusterClient.parts(quotas, ENTRIES_PER_REQUEST_MAX)) {
      target.send(
          "restoring the quotas (--skip access leaves them out)",
          ApiKeys.ALTER_CLIENT_QUOTAS,
          new AlterClientQuotasRequestData()
              .setEntries(some.stream().map(RestoredRules::entryOf).toList()),
          AlterClientQuotasResponseData.class,
          response ->
              response
                  .entries()
                  .forEach(one ->
                      ClusterClient.throwIfFailed(one.errorCode(), "Quota", one.errorMessage())));
    }
  }

  private static EntryData entryOf(ClientQuota quota) {
    EntryData entry = new EntryData();
    QuotaEntities.names(quota.entity())
        .forEach((type, name) ->
            entry.entity().add(new EntityData().setEntityType(type).setEntityName(name)));
    quota
        .values()
        .forEach((key, value) -> entry.ops().add(new OpData().setKey(key).setValue(value)));
    return entry;
  }

  void configs(ClusterSnapshot saved) {
    configs(new ConfigResource(ConfigResource.Type.BROKER, ""), saved.clusterConfigs());
    saved
        .groupConfigs()
        .forEach((group, configs) ->
            configs(new ConfigResource(ConfigResource.Type.GROUP, group), configs));
  }

  private void configs(ConfigResource resource, Map<String, String> configs) {
    List<AlterConfigOp> changes =
        configs.entrySet().stream()
            .map(one -> ConfigRequests.setOrDelete(one.getKey(), one.getValue()))
            .toList();
    if (!changes.isEmpty()) {
      target.send(
          "restoring the configs %s (--skip configs leaves them out)".formatted(configs.keySet()),
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ConfigRequests.alter(Map.of(resource, changes)),
          IncrementalAlterConfigsResponseData.class,
          ConfigRequests::check);
    }
  }
}
