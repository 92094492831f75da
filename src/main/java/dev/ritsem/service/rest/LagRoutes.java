package dev.ritsem.service.rest;

import dev.ritsem.base.ShellWords;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The groups of consumers with their lag, as REST Proxy v3 has them.
 *
 * @param monitor lists the groups for all users; a single group is read as its user
 * @param turns the threads of each user
 */
record LagRoutes(ClusterRoutes cluster, ClusterMonitor monitor, Function<String, Executor> turns) {
  private static final String GROUPS = ClusterRoutes.CLUSTER + "/consumer-groups";
  private static final int UNAVAILABLE = 503;

  /** Each can take nine bytes in each of a group's URLs. */
  private static final long NAME_CHARACTERS_MAX = OperationLimit.HTTP_RESPONSE.bytes() / 32;

  List<HttpRoute> below(String prefix) {
    return List.of(
        HttpRoute.get(prefix + GROUPS, "Lists the groups that you can describe.")
            .answerLater(call -> groups(cluster.checked(call), prefix)),
        HttpRoute.get(prefix + GROUPS + "/{group}", "Returns a group and its state.")
            .answerLater(call ->
                group(cluster.checked(call), ClusterMonitor::groupState)
                    .thenApply(found ->
                        HttpReply.json(
                            describe(
                                call, prefix, found.group(), Map.of("state", found.state()))))),
        HttpRoute.get(prefix + GROUPS + "/{group}/lags", "Returns a group's lag per partition.")
            .answerLater(call -> lags(cluster.checked(call), prefix)));
  }

  private PublicUrl url(HttpCall call, String prefix) {
    return cluster.url(call, prefix).with("consumer-groups");
  }

  private static boolean mayDescribe(HttpCall call, String group) {
    return call.access().allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, group);
  }

  private CompletionStage<HttpReply> groups(HttpCall call, String prefix) {
    Executor ofUser = turns.apply(call.owner());
    return monitor
        .groupNames(group -> mayDescribe(call, group), ofUser)
        .thenApplyAsync(
            names -> {
              if (!names.missing().isEmpty()) {
                throw new HttpException(
                    UNAVAILABLE,
                    "some groups could not be listed: " + String.join("; ", names.missing()));
              }
              List<String> shown = names.known();
              if (shown.stream().mapToLong(String::length).sum() > NAME_CHARACTERS_MAX) {
                throw HttpException.responseTooLarge();
              }
              return Entities.list(
                  "KafkaConsumerGroup",
                  url(call, prefix),
                  shown,
                  group -> describe(call, prefix, group, Map.of()));
            },
            ofUser);
  }

  private CompletionStage<GroupLag> group(
      HttpCall call, BiFunction<ClusterMonitor, String, CompletionStage<GroupLags>> reading) {
    String name = call.part("group");
    if (!mayDescribe(call, name)) {
      throw HttpException.missingPermission(
          call.access(), "Describe", "group", ShellWords.option("--group", name));
    }
    if (cluster.node().metadata().topic(SystemTopics.CONSUMER_OFFSETS) == null) {
      throw HttpException.notFound("group " + name);
    }
    ClusterMonitor ofUser =
        cluster.node().monitorOf(call.access(), RestService.CLIENT_ID, turns.apply(call.owner()));
    return reading
        .apply(ofUser, name)
        .thenApply(found ->
            found.groups().stream()
                .findFirst()
                .orElseThrow(() -> notListed(name, found.missing())));
  }

  private static HttpException notListed(String group, List<String> missing) {
    return missing.isEmpty()
        ? HttpException.notFound("group " + group)
        : new HttpException(
            UNAVAILABLE,
            "group %s may exist, but could not be looked up: %s"
                .formatted(group, String.join("; ", missing)));
  }

  /** The partitions of a group. Refuses with 503 if its offsets could not be read. */
  private static List<PartitionLag> partitions(GroupLag group) {
    if (group.partitions().isEmpty() && group.unknown() != null) {
      throw new HttpException(
          UNAVAILABLE,
          "the offsets of group %s could not be read: %s"
              .formatted(group.group(), group.unknown()));
    }
    return group.partitions();
  }

  /**
   * A group.
   *
   * @param more what only its coordinator knows
   */
  private Map<String, Object> describe(
      HttpCall call, String prefix, String group, Map<String, String> more) {
    PublicUrl self = url(call, prefix).with(group);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("cluster_id", cluster.node().clusterId());
    fields.put("consumer_group_id", group);
    fields.putAll(more);
    fields.put("lags", Entities.related(self.with("lags")));
    return Entities.one("KafkaConsumerGroup", self, fields);
  }

  private CompletionStage<HttpReply> lags(HttpCall call, String prefix) {
    PublicUrl self = url(call, prefix).with(call.part("group"), "lags");
    return new UserMemory(cluster.node().memory())
        .reading(
            call.owner(),
            memory -> group(call, (ofUser, name) -> ofUser.groupLag(name, memory::addPartitions)))
        .thenApply(group ->
            Entities.list(
                "KafkaConsumerLag",
                self,
                partitions(group).stream()
                    .filter(one ->
                        call.access()
                            .allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, one.topic()))
                    .toList(),
                one -> describe(self, group, one)));
  }

  private Map<String, Object> describe(PublicUrl lags, GroupLag group, PartitionLag one) {
    String topic = one.topic();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("cluster_id", cluster.node().clusterId());
    fields.put("consumer_group_id", group.group());
    fields.put("topic_name", topic);
    fields.put("partition_id", one.partition());
    fields.put("current_offset", one.committed());
    fields.put("log_end_offset", one.end());
    fields.put("lag", one.lag());
    return Entities.one(
        "KafkaConsumerLag", lags.with(topic, Integer.toString(one.partition())), fields);
  }
}
