package dev.ritsem.service.console;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.wire.calls.BalanceReport;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The part of what was read that the user of a call may see. */
final class VisibleParts {
  private VisibleParts() {}

  static ClusterState of(HttpCall call, ClusterState known) {
    return call.access().isControlled() ? known.showing(name -> mayDescribe(call, name)) : known;
  }

  static GroupLags of(HttpCall call, GroupLags all) {
    return new GroupLags(all.groups().stream().flatMap(groups(call)).toList(), missing(call, all));
  }

  /** Why there may be more groups. Their number is only for users who may see all groups. */
  static List<String> missing(HttpCall call, GroupLags all) {
    return all.missing().isEmpty() || seesAllGroups(call, all)
        ? all.missing()
        : all.missingWithoutCounts();
  }

  /**
   * A group of the reading, with all of its topics. Refuses a group that the user may not see like
   * one that was not found: with 404, or with 503 if the reading lacks groups.
   *
   * @param subject what the user has asked for
   */
  static GroupLag requireGroup(HttpCall call, GroupLags all, String name, String subject) {
    return all.groups().stream()
        .filter(group -> group.group().equals(name) && mayDescribe(call, group))
        .findFirst()
        .orElseThrow(() ->
            all.missing().isEmpty()
                ? HttpException.notFound(subject)
                : new HttpException(
                    HttpURLConnection.HTTP_UNAVAILABLE,
                    "%s may exist, but the console could not list the groups of %s"
                        .formatted(subject, String.join("; ", missing(call, all)))));
  }

  /**
   * Whether the user may describe all topics of a group. Refuses with 503 if that is not known: a
   * group without a lag may have topics beyond those that were read.
   */
  static boolean seesAllTopicsOf(HttpCall call, GroupLag group, ClusterState known) {
    if (!group.partitions().stream().allMatch(one -> mayDescribe(call, one.topic()))) {
      return false;
    }
    if (group.lag() == null && of(call, known).topics().size() < known.topics().size()) {
      throw new HttpException(
          HttpURLConnection.HTTP_UNAVAILABLE,
          "The history of this group cannot be shown while its lag is unknown");
    }
    return true;
  }

  static BalanceReport of(HttpCall call, BalanceReport all) {
    return BalanceReport.of(
        all.status(),
        all.plan().obstacles().stream()
            .filter(hot ->
                mayDescribe(call, hot.subject().substring(0, hot.subject().lastIndexOf('-'))))
            .toList());
  }

  static boolean mayDescribe(HttpCall call, String topic) {
    return call.access().allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  static boolean mayDescribe(HttpCall call, GroupLag group) {
    return call.access().allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, group.group());
  }

  /** False without the permission on all groups, so that it does not show whether others exist. */
  static boolean seesAllGroups(HttpCall call, GroupLags all) {
    return call.access()
            .allowsQuietly(
                AclOperation.DESCRIBE, ResourceType.GROUP, ResourcePattern.WILDCARD_RESOURCE)
        && all.groups().stream().allMatch(group -> mayDescribe(call, group));
  }

  /** Whether the user may describe all groups and all topics. */
  static boolean seesAllLag(HttpCall call, GroupLags all, ClusterState known) {
    return seesAllGroups(call, all) && of(call, known).topics().size() == known.topics().size();
  }

  /** A group with the topics that the user may see; nothing if it may not see the group. */
  static Function<GroupLag, Stream<GroupLag>> groups(HttpCall call) {
    Map<String, Boolean> topics = new HashMap<>();
    return group ->
        mayDescribe(call, group)
            ? Stream.of(
                group
                    .showing(
                        topic -> topics.computeIfAbsent(topic, name -> mayDescribe(call, name)))
                    .showingTransactions(id -> mayDescribeTransaction(call, id)))
            : Stream.empty();
  }

  private static boolean mayDescribeTransaction(HttpCall call, String transactionalId) {
    return call.access()
        .allowsQuietly(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, transactionalId);
  }

  /** Their texts have the names of topics, and the addresses of the sources. */
  static List<Health.Problem> ofLinks(HttpCall call, List<Health.Problem> problems) {
    if (problems.isEmpty()
        || call.access()
            .allowsQuietly(
                AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME)) {
      return problems;
    }
    Health.Problem first = problems.getFirst();
    return List.of(
        new Health.Problem(
            first.severity(),
            first.kind(),
            problems.size(),
            "A link to another cluster is paused, stuck or behind",
            List.of(),
            "The details need the DescribeConfigs permission on the cluster"));
  }
}
