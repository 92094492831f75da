package dev.ritsem.service.console.action;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;

/** The columns of lists that cost a request for each row, and are read only for the shown rows. */
final class ListColumns {
  static final int NAMES_MAX = 50;

  private ListColumns() {}

  /** When the records of a topic are deleted, in the texts of its configs. */
  record Retention(String policy, String ms, String bytes) {
    static Retention of(Config config) {
      return new Retention(
          config.get(TopicConfig.CLEANUP_POLICY_CONFIG).value(),
          config.get(TopicConfig.RETENTION_MS_CONFIG).value(),
          config.get(TopicConfig.RETENTION_BYTES_CONFIG).value());
    }
  }

  /** The value of one row. */
  record Cell<T>(String name, T value) {}

  static CompletionStage<List<Cell<Retention>>> retention(HttpCall call, UserCluster cluster) {
    return read(
        call,
        AclOperation.DESCRIBE_CONFIGS,
        ResourceType.TOPIC,
        topic ->
            cluster
                .admin()
                .describeConfig(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .thenApply(Retention::of));
  }

  static CompletionStage<List<Cell<Integer>>> members(HttpCall call, UserCluster cluster) {
    return read(
        call,
        AclOperation.DESCRIBE,
        ResourceType.GROUP,
        group -> cluster.groups().members(group).thenApply(List::size));
  }

  /** One after the other, because a response may be large. Leaves out what the user may not see. */
  private static <T> CompletionStage<List<Cell<T>>> read(
      HttpCall call,
      AclOperation needed,
      ResourceType type,
      Function<String, CompletionStage<T>> reading) {
    List<String> names = call.parameters().getOrDefault("name", List.of());
    if (names.size() > NAMES_MAX) {
      throw HttpException.badRequest("A request can have at most %s names.".formatted(NAMES_MAX));
    }
    List<Cell<T>> cells = new ArrayList<>();
    CompletionStage<?> last = CompletableFuture.completedFuture(null);
    for (String name : names) {
      if (call.access().allowsQuietly(needed, type, name)) {
        last =
            last.thenCompose(_ ->
                reading
                    .apply(name)
                    .thenAccept(value -> cells.add(new Cell<>(name, value)))
                    .exceptionallyCompose(failure ->
                        hasNoValue(failure)
                            ? CompletableFuture.completedFuture(null)
                            : CompletableFuture.failedFuture(failure)));
      }
    }
    return last.thenApply(_ -> cells);
  }

  /** It has just been deleted, is no consumer group, or reads a topic that the user may not see. */
  private static boolean hasNoValue(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    return cause instanceof UnknownTopicOrPartitionException
        || cause instanceof GroupIdNotFoundException
        || cause instanceof TopicAuthorizationException
        || cause instanceof IllegalArgumentException;
  }
}
