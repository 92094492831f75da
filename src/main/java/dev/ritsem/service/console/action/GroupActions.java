package dev.ritsem.service.console.action;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.limit.EqualHashes;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.admin.MemberOutline;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** What users do with consumer groups. */
final class GroupActions {
  /** The offsets of 10,000 partitions. */
  private static final int BODY_BYTES_MAX = 1 << 20;

  /** An offset in a reset's map and in its request, without the name of its topic. */
  private static final int OFFSET_BYTES = 200;

  private static final String GROUP = "/api/groups/{group}";

  private GroupActions() {}

  static List<ConsoleAction> all() {
    return List.of(
        new ConsoleAction(
            "reset-offsets",
            HttpRoute.change(
                HttpMethod.POST,
                GROUP + "/offsets",
                "Resets the offsets of an inactive group.",
                BODY_BYTES_MAX),
            new Permission(AclOperation.READ, ResourceType.GROUP, "--group"),
            GroupActions::setOffsets),
        new ConsoleAction(
            "remove-member",
            HttpRoute.change(
                HttpMethod.DELETE, GROUP + "/members/{member}", "Removes a member of a group.", 0),
            new Permission(AclOperation.READ, ResourceType.GROUP, "--group"),
            GroupActions::removeMember),
        new ConsoleAction(
            "delete-group",
            HttpRoute.change(HttpMethod.DELETE, GROUP, "Deletes a group with its offsets.", 0),
            new Permission(AclOperation.DELETE, ResourceType.GROUP, "--delete-group"),
            GroupActions::delete));
  }

  private static CompletionStage<Outcome> setOffsets(HttpCall call, UserCluster cluster) {
    String group = call.part("group");
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    EqualHashes hashes = new EqualHashes();
    for (JsonNode one : ActionBody.of(call).json().path("offsets")) {
      long offset = one.path("to").asLong(-1);
      if (offset < 0) {
        throw HttpException.badRequest("An offset must be a non-negative number.");
      }
      TopicPartition partition =
          new TopicPartition(one.path("topic").asText(), one.path("partition").asInt());
      hashes.add(partition);
      offsets.put(partition, new OffsetAndMetadata(offset));
    }
    if (offsets.isEmpty()) {
      // The brokers would accept it, and the history of changes would have a change that is none.
      throw HttpException.badRequest("There is no offset to reset.");
    }
    String text =
        offsets.size() == 1
            ? "1 offset reset"
            : String.format(Locale.ROOT, "%,d offsets reset", offsets.size());
    return alterWhileCharged(group, offsets, cluster)
        .thenApply(
            done -> Outcome.recorded("%s: %s.".formatted(group, text), "group", group, text));
  }

  /** The offsets take several times the size of their body, and stay through all retries. */
  private static CompletionStage<?> alterWhileCharged(
      String group, Map<TopicPartition, OffsetAndMetadata> offsets, UserCluster cluster) {
    long bytes =
        offsets.keySet().stream().mapToLong(one -> OFFSET_BYTES + HeapSize.of(one.topic())).sum();
    return new UserMemory(cluster.parts().node().memory())
        .during(
            cluster.user().account(),
            bytes,
            () -> cluster.admin().alterConsumerGroupOffsets(group, offsets));
  }

  private static CompletionStage<Outcome> removeMember(HttpCall call, UserCluster cluster) {
    String group = call.part("group");
    String member = call.part("member");
    return cluster
        .admin()
        .removeGroupMember(group, member)
        .thenApply(done ->
            Outcome.recorded(
                "Removed the member from %s.".formatted(group),
                "group",
                group,
                "member %s removed".formatted(member)));
  }

  private static CompletionStage<Outcome> delete(HttpCall call, UserCluster cluster) {
    String group = call.part("group");
    return cluster
        .admin()
        .deleteConsumerGroup(group)
        .thenApply(done ->
            Outcome.recorded("Deleted group %s.".formatted(group), "group", group, "deleted"));
  }

  /**
   * A member of a group.
   *
   * @param instance of a static member; null for others
   * @param partitions that it reads; null if its assignment is malformed
   */
  private record Member(
      String id,
      @Nullable String instance,
      String client,
      String host,
      @Nullable Integer partitions) {
    static Member of(MemberOutline member) {
      return new Member(
          member.id(),
          member.instance(),
          member.client(),
          member.host().replaceFirst("^/", ""),
          member.partitions());
    }
  }

  /** Where a group would continue after a reset. */
  static CompletionStage<?> previewReset(HttpCall call, UserCluster cluster) {
    return OffsetPlan.of(call).steps(cluster.admin());
  }

  /** The members of a consumer group. */
  static CompletionStage<?> members(HttpCall call, UserCluster cluster) {
    return cluster
        .groups()
        .members(call.part("group"))
        .thenApply(members -> members.stream().map(Member::of).toList());
  }
}
