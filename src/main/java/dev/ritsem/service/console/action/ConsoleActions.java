package dev.ritsem.service.console.action;

import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserTurns;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.connect.ConnectRest;
import dev.ritsem.client.internal.diagnostics.Connectors;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.service.console.action.ConsoleAction.Change;
import dev.ritsem.service.console.action.ConsoleAction.Outcome;
import dev.ritsem.wire.calls.RecordedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The paths by which the console acts, made from the table of actions. */
public final class ConsoleActions {
  private static final Logger log = LoggerFactory.getLogger(ConsoleActions.class);

  private static final List<ConsoleAction> ALL =
      Stream.of(
              TopicActions.all(),
              DeletedTopicRoutes.actions(),
              RecordActions.all(),
              GroupActions.all(),
              UserActions.all(),
              SchemaActions.all(),
              ConnectorActions.all(),
              BalanceActions.all())
          .flatMap(List::stream)
          .toList();

  private final Parts parts;
  private final UserTurns turns = new UserTurns();
  private final ListedActions listed = new ListedActions();

  /**
   * What the actions need of their node.
   *
   * @param threads decompress records to resend
   * @param schemaThreads parse schemas, and encode values with them
   * @param connectThreads wait for Kafka Connect workers, so that a hung worker delays no other
   *     action
   * @param connectors reads what runs in Kafka Connect
   * @param connectWorkers those that the settings name; may be none
   */
  public record Parts(
      ServiceContext node,
      UserThreads threads,
      AttemptThreads schemaThreads,
      Executor connectThreads,
      Supplier<CompletionStage<Connectors>> connectors,
      Supplier<List<ConnectRest>> connectWorkers) {}

  private ConsoleActions(Parts parts) {
    this.parts = parts;
  }

  /** The paths of all actions, and of what their pages have to know before. */
  public static List<HttpRoute> of(Parts parts) {
    ConsoleActions actions = new ConsoleActions(parts);
    List<HttpRoute> paths = new ArrayList<>(ALL.stream().map(actions::path).toList());
    paths.add(
        HttpRoute.get("/api/permissions", "Lists the actions that you are denied, and why.")
            .option("topic", "The topic to check.")
            .option("group", "The group to check.")
            .answer(call -> HttpReply.json(missingPermissions(call))));
    paths.add(
        HttpRoute.get("/api/topic-settings", "Lists the available topic configs.")
            .answer(call -> HttpReply.json(parts.node().topicSettings())));
    paths.addAll(
        List.of(
            actions.read(
                HttpRoute.get(
                    "/api/topics/{topic}/settings",
                    "Returns all settings of a topic, with their sources."),
                SettingViews::ofTopic),
            actions.read(
                HttpRoute.get(
                        "/api/nodes/{node}/settings",
                        "Returns all settings of a node, with their sources.")
                    .needs(AclOperation.DESCRIBE_CONFIGS),
                SettingViews::ofNode),
            actions.read(
                HttpRoute.get(
                        "/api/connectors/{connector}/settings",
                        "Returns the settings of a connector, without secrets.")
                    .needs(AclOperation.ALTER),
                ConnectorActions::settings),
            actions.read(
                HttpRoute.get(
                        "/api/transactions",
                        "Lists up to 50 transactional IDs, open transactions first, each with up to 100 partitions.")
                    .option("search", "Only IDs that contain this text."),
                TransactionViews::list),
            actions.read(
                HttpRoute.get(
                        "/api/topic-retention",
                        "Returns the cleanup policy and retention of some topics.")
                    .option("name", "A topic; may be repeated up to 50 times."),
                ListColumns::retention),
            actions.read(
                HttpRoute.get("/api/group-sizes", "Counts the members of some consumer groups.")
                    .option("name", "A group; may be repeated up to 50 times."),
                ListColumns::members),
            actions.read(
                HttpRoute.get("/api/topics/{topic}/content", "Counts a topic's records."),
                TopicActions::content),
            actions.read(
                HttpRoute.get(
                        DeletedTopicRoutes.ALL,
                        "Lists up to 500 topics that can be undeleted, the newest first.")
                    .option("search", "Only names that contain this text."),
                DeletedTopicRoutes::list),
            actions.read(
                HttpRoute.get(
                        "/api/links", "Lists the links, with their lag and their first problems.")
                    .needs(AclOperation.DESCRIBE_CONFIGS),
                LinkViews::list),
            actions.read(
                HttpRoute.get(
                        "/api/topics/{topic}/deleting-settings",
                        "Checks which config changes could delete records.")
                    .option("set", "A setting as NAME=VALUE; may be repeated.")
                    .option("reset", "A setting that returns to its default; may be repeated."),
                TopicActions::deletingSettings),
            actions.read(
                HttpRoute.get(
                    "/api/topics/{topic}/schema",
                    "Returns the schema of a topic's values, with an example; an empty list without one."),
                RecordActions::schema),
            actions.read(
                HttpRoute.get(
                    "/api/groups/{group}/members", "Returns the members of a consumer group."),
                GroupActions::members),
            actions.read(
                OffsetPlan.describe(
                    HttpRoute.get("/api/groups/{group}/offsets", "Previews an offset reset.")),
                GroupActions::previewReset),
            actions.read(
                HttpRoute.get("/api/users", "Returns the users with their permissions and quotas.")
                    .option("search", "Only names with this text.")
                    .needs(AclOperation.DESCRIBE),
                ClusterUsers::all),
            actions.read(
                HttpRoute.get("/api/users/{user}", "Returns a user's ACLs and quotas.")
                    .needs(AclOperation.DESCRIBE),
                ClusterUsers::one)));
    return List.copyOf(paths);
  }

  /** What the user of a call may not do, by the name of the action. */
  private static Map<String, String> missingPermissions(HttpCall call) {
    Map<String, String> missing = new TreeMap<>();
    for (ConsoleAction action : ALL) {
      String reason =
          action
              .permission()
              .missing(call.access(), call.parameter(action.permission().parameter()).orElse(""));
      if (reason != null) {
        missing.put(action.name(), reason);
      }
    }
    return missing;
  }

  private HttpRoute read(
      HttpRoute.Plan plan, BiFunction<HttpCall, UserCluster, CompletionStage<?>> reading) {
    return plan.live(
        call -> turns.run(plan, call, () -> reading.apply(call, cluster(call.access()))));
  }

  private UserCluster cluster(RequestAccess user) {
    return UserCluster.of(user, parts);
  }

  private HttpRoute path(ConsoleAction action) {
    return action
        .path()
        .answerLater(call -> turns.run(action.path(), call, () -> run(action, call)));
  }

  private CompletionStage<HttpReply> run(ConsoleAction action, HttpCall call) {
    CompletionStage<HttpCall> begun = CompletableFuture.completedFuture(call);
    return begun
        .thenCompose(requested -> action.work().run(requested, cluster(requested.access())))
        .handle((outcome, failure) -> {
          if (failure == null) {
            return CompletableFuture.completedFuture(outcome);
          }
          HttpException fault = ActionFaults.explain(failure, call, action.permission());
          return CompletableFuture.<Outcome>failedFuture(fault == null ? failure : fault);
        })
        .thenCompose(result -> result)
        .thenCompose(outcome ->
            record(outcome.change(), call.access()).thenApply(recorded -> reply(outcome)));
  }

  private static HttpReply reply(Outcome outcome) {
    if (outcome.failure() != null) {
      throw HttpException.badRequest(outcome.failure());
    }
    return HttpReply.json(Map.of("done", outcome.done()));
  }

  /** The action is done by now, so a failure here does not change the response. */
  private CompletionStage<?> record(@Nullable Change change, RequestAccess user) {
    if (change == null) {
      return CompletableFuture.completedFuture(null);
    }
    long nowMs = parts.node().clock().nowMs();
    String client = RequestAccess.nameOf(user.request(), UserCluster.CLIENT_ID);
    String text = change.text();
    if (change.kind().equals(RecordActions.KIND)
        || !user.allowsQuietlyOnCluster(AclOperation.ALTER)) {
      int entry = listed.next(user, change.kind(), nowMs);
      if (entry > ListedActions.PER_HOUR_MAX) {
        return CompletableFuture.completedFuture(null);
      }
      text =
          entry == ListedActions.PER_HOUR_MAX
              ? text + "; further changes in this hour are omitted"
              : text;
    }
    return parts
        .node()
        .record(new RecordedChange(0, nowMs, change.kind(), change.subject(), text, client))
        .exceptionally(failure -> {
          log.warn(
              "Could not record a change in the history: {} {}",
              change.subject(),
              change.text(),
              failure);
          return null;
        });
  }
}
