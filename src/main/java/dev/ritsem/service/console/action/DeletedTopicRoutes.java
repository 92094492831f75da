package dev.ritsem.service.console.action;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.resource.ResourceType;

/** What users do with the topics that can be undeleted. */
final class DeletedTopicRoutes {
  static final String ALL = "/api/deleted-topics";

  private static final int LISTED_MAX = 500;
  private static final Permission PERMISSION =
      new Permission(AclOperation.DELETE, ResourceType.TOPIC, "--delete");

  private DeletedTopicRoutes() {}

  static List<ConsoleAction> actions() {
    return List.of(
        new ConsoleAction(
            "undelete-topic",
            HttpRoute.change(HttpMethod.POST, ALL + "/{id}/undelete", "Undeletes a topic.", 0),
            PERMISSION,
            DeletedTopicRoutes::undelete),
        new ConsoleAction(
            "purge-topic",
            HttpRoute.change(
                HttpMethod.DELETE, ALL + "/{id}", "Removes a deleted topic for good.", 0),
            PERMISSION,
            DeletedTopicRoutes::purge));
  }

  /**
   * @param rows the newest first
   */
  private record Page(List<Row> rows, int total) {}

  private record Row(
      String name,
      String id,
      int partitions,
      int lostPartitions,
      long deletedAtMs,
      long purgeAtMs) {
    static Row of(DeletedTopicListing topic) {
      return new Row(
          topic.name(),
          topic.topicId().toString(),
          topic.partitions(),
          topic.lostPartitions(),
          topic.deletedAt().toEpochMilli(),
          topic.purgeAt().toEpochMilli());
    }
  }

  static CompletionStage<?> list(HttpCall call, UserCluster cluster) {
    String search = call.parameter("search").orElse("");
    return cluster
        .admin()
        .listDeletedTopics()
        .thenApply(all -> {
          List<DeletedTopicListing> found =
              all.reversed().stream().filter(topic -> topic.name().contains(search)).toList();
          return new Page(found.stream().limit(LISTED_MAX).map(Row::of).toList(), found.size());
        });
  }

  private static CompletionStage<Outcome> undelete(HttpCall call, UserCluster cluster) {
    return cluster
        .admin()
        .undeleteTopic(id(call))
        .exceptionallyCompose(failure ->
            // The usual advice, to choose another name, does not apply.
            CompletableFuture.failedStage(
                ActionFaults.causeOf(failure) instanceof TopicExistsException taken
                    ? new InvalidRequestException(taken.getMessage())
                    : failure))
        .thenApply(topic ->
            Outcome.of(
                "Undeleted topic %s.%s"
                    .formatted(
                        topic.name(),
                        topic.abortsTransactions()
                            ? " Transactions that were open in it at its deletion may be aborted."
                            : "")));
  }

  private static CompletionStage<Outcome> purge(HttpCall call, UserCluster cluster) {
    return cluster.admin().purgeTopic(id(call)).thenApply(done -> Outcome.of("Purged the topic."));
  }

  private static Uuid id(HttpCall call) {
    try {
      return Uuid.fromString(call.part("id"));
    } catch (IllegalArgumentException e) {
      throw HttpException.badRequest("The topic ID is malformed.");
    }
  }
}
