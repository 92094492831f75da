package dev.ritsem.service.console;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.wire.calls.BalanceReport;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The part of what was read that the user of a call may see. */
final class VisibleParts {
  private VisibleParts() {}

  static ClusterState of(HttpCall call, ClusterState known) {
    return call.access().isControlled() ? known.showing(name -> mayDescribe(call, name)) : known;
  }

  static GroupLags of(HttpCall call, GroupLags all) {
    return new GroupLags(all.groups().stream().flatMap(groups(call)).toList(), all.missing());
  }

  static BalanceReport of(HttpCall call, BalanceReport all) {
    return BalanceReport.of(
        all.status(),
        all.plan().obstacles().stream()
            .filter(
                hot ->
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
}
