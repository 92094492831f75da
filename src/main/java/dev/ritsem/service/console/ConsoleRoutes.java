package dev.ritsem.service.console;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SearchedText;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserTurns;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.diagnostics.BalanceView;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.wire.calls.BalancerCommand;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.RecordedChange;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The paths of the console. Those below {@code /api/} respond JSON, also to scripts, and push each
 * change to clients that accept {@code text/event-stream}.
 */
public final class ConsoleRoutes {
  private ConsoleRoutes() {}

  /**
   * The read-only paths of the console.
   *
   * @param clusterId empty until the cluster has one
   * @param changes the recorded changes, the oldest first
   * @param schemas decode keys and values, for each user; null if nothing does
   * @param background begins readings for which no response waits
   * @param periodically repeats the task that releases stale readings
   */
  public static List<HttpRoute> of(
      BrokerId self,
      Supplier<String> clusterId,
      ClusterMonitor monitor,
      RecordBrowser records,
      MemoryBudget memory,
      Supplier<List<RecordedChange>> changes,
      Function<RequestAccess, @Nullable SchemaDecoder> schemas,
      Clock clock,
      Executor background,
      Consumer<Runnable> periodically) {
    ClusterReadings readings = new ClusterReadings(monitor, clock, background);
    periodically.accept(readings::releaseStale);
    ClusterViews views = new ClusterViews(self, monitor, readings);
    HealthPage health = new HealthPage(readings);
    TopicViews topics = new TopicViews(readings);
    GroupViews groups = new GroupViews(readings);
    RecordStream.Searches searches = new RecordStream.Searches(memory);
    UserTurns turns = new UserTurns();
    // A reading of the lag can take seconds, which must not delay the other views.
    UserTurns lagTurns = new UserTurns();
    // The same goes for views that wait for all brokers, or also for the controller.
    UserTurns brokerTurns = new UserTurns();
    UserTurns healthTurns = new UserTurns();
    SingleFlight<Boolean, BalanceView> plans = new SingleFlight<>();
    return List.of(
        // The pages hold nothing of the cluster: they have the login.
        HttpRoute.get("/{file*}", "Serves the console.").forEveryone().answer(ConsoleFiles::serve),
        HttpRoute.get("/api/me", "Returns the current user and the responding node.")
            .answer(call -> {
              views.prepare();
              return HttpReply.json(Me.of(call, self, clusterId.get()));
            }),
        HttpRoute.get("/api/nodes", "Returns the nodes and the addresses of their consoles.")
            .live(views::nodes),
        HttpRoute.get("/api/probe.js", "Returns the script that finds responding nodes.")
            .answerLater(call -> probe(call, views)),
        HttpRoute.get(
                "/api/history/{series*}",
                "Returns a time series of the last hours, with one sample per minute.")
            .live(lagTurns.reading(views::history)),
        HttpRoute.get(
                "/api/health", "Returns the health of the cluster, with advice for each problem.")
            .needs(AclOperation.DESCRIBE)
            .live(healthTurns.reading(health::read)),
        list("/api/topics", "Returns the topics.")
            .option("internal", "If set, includes internal topics.")
            .live(turns.reading(topics::list)),
        HttpRoute.get("/api/topics/{topic}", "Returns a topic with its partitions and groups.")
            .live(turns.reading(topics::one)),
        // The reasons are in the log directories of the brokers.
        HttpRoute.get(
                "/api/partitions/{name*}",
                "Returns the state of partitions, with the cause of each problem.")
            .needs(AclOperation.DESCRIBE)
            .option("limit", "The maximum number of rows.")
            .live(brokerTurns.reading(views::partitions)),
        list("/api/all-partitions", "Returns the partitions with their replicas and sizes.")
            .option("internal", "If set, includes internal topics.")
            .needs(AclOperation.DESCRIBE)
            .live(turns.reading(new PartitionViews(readings)::list)),
        list("/api/groups", "Returns the groups with their lag.")
            .live(lagTurns.reading(groups::list)),
        HttpRoute.get("/api/groups/{group}", "Returns a group with its members and lag.")
            .live(lagTurns.reading(groups::one)),
        HttpRoute.get("/api/balance", "Returns the status and plan of the balancer.")
            .needs(AclOperation.DESCRIBE_CONFIGS)
            .option("all", "If true, includes the plan for a full rebalance.")
            .option("refresh", "Ignored; lets a page force a reload.")
            .answerLater(call -> balance(call, monitor, plans)),
        HttpRoute.get(
                "/api/connectors", "Returns the connectors of Kafka Connect with their tasks.")
            .needs(AclOperation.DESCRIBE)
            .live(views::connectors),
        HttpRoute.get(
                "/api/find",
                "Searches topics, groups and nodes by name. Ends with a note if groups are missing.")
            .option("q", "The search text.")
            .live(turns.reading(views::find)),
        // These name users, topics and values of settings.
        list("/api/clients", "Returns the connected clients.")
            .needs(AclOperation.DESCRIBE_CONFIGS)
            .live(brokerTurns.reading(views::clients)),
        list("/api/changes", "Lists changes to the cluster, newest first.")
            .needs(AclOperation.DESCRIBE_CONFIGS)
            .live(call -> changes(call, changes)),
        RecordStream.describe(
                HttpRoute.get(
                    "/api/records/{topic}", "Returns a page of records, as server-sent events."))
            .answer(
                call -> RecordStream.open(call, records, readings.state, schemas, clock, searches)),
        HttpRoute.get("/api/{path*}", "Returns 404 for unknown paths.")
            .answer(ConsoleRoutes::unknown));
  }

  /** A path whose response has a part of many rows. */
  private static HttpRoute.Plan list(String path, String about) {
    return HttpRoute.get(path, about)
        .option("search", "Only rows with this text.")
        .option("sort", "The column by which the rows are sorted.")
        .option("from", "The first row.")
        .option("limit", "The maximum number of rows.");
  }

  private static CompletionStage<HttpReply> balance(
      HttpCall call, ClusterMonitor monitor, SingleFlight<Boolean, BalanceView> plans) {
    boolean allNodes = call.parameter("all").filter("true"::equals).isPresent();
    return call.after(plans.runAfresh(allNodes, () -> plan(monitor, allNodes)))
        .thenApply(HttpReply::json);
  }

  private static CompletionStage<BalanceView> plan(ClusterMonitor monitor, boolean allNodes) {
    return monitor
        .state()
        .thenCompose(state ->
            monitor.balancerPlan(
                state, allNodes ? new BalancerCommand(Command.START, List.of()) : null))
        .thenApply(BalanceView::of);
  }

  private static CompletionStage<HttpReply> probe(HttpCall call, ClusterViews views) {
    return views
        .nodes(call)
        .thenApply(nodes ->
            ConsoleFiles.probe(nodes.others().stream().map(OtherConsoles.Console::url).toList()));
  }

  /**
   * The user, and the responding node.
   *
   * @param session whether the user can log out
   * @param seesCluster whether the user may see more than single topics and groups
   */
  private record Me(String user, boolean session, boolean seesCluster, int node, String clusterId) {
    static Me of(HttpCall call, BrokerId self, String clusterId) {
      return new Me(
          call.access().request().principal().getName(),
          call.hasSession(),
          call.access().allowsQuietlyOnCluster(AclOperation.DESCRIBE),
          self.value(),
          clusterId);
    }
  }

  private static CompletionStage<Page<RecordedChange>> changes(
      HttpCall call, Supplier<List<RecordedChange>> history) {
    SearchedText search = new SearchedText(call.parameter("search").orElse(""));
    List<RecordedChange> changes = new ArrayList<>(history.get());
    Collections.reverse(changes);
    return CompletableFuture.completedFuture(
        Page.of(
            call,
            changes.stream()
                .flatMap(change -> shown(call.access(), change))
                .filter(change ->
                    search.isIn(
                        "%s %s %s %s"
                            .formatted(
                                change.kind(), change.subject(), change.text(), change.client())))
                .toList()));
  }

  /** A change without topics that the user may not see. */
  static Stream<RecordedChange> shown(RequestAccess access, RecordedChange change) {
    if (change.hasCutSubject() && !access.allowsQuietlyOnCluster(AclOperation.DESCRIBE)) {
      // No ACL can be checked for half a name.
      return Stream.empty();
    }
    return switch (change.kind()) {
      case "topic", "records" ->
          only(change, maySee(access, AclOperation.DESCRIBE, change.subject()));
      case "group" ->
          only(
              change,
              access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, change.subject()));
      // The subject of a schema follows a topic.
      case "schema" ->
          only(
              change,
              maySee(
                  access,
                  AclOperation.DESCRIBE,
                  change.subject().replaceFirst("(?<=.)-(key|value)$", "")));
      // Other subjects are no names of topics: "all nodes", "node 1".
      case "config" ->
          only(
              change,
              change.subject().contains(" ")
                  || maySee(access, AclOperation.DESCRIBE_CONFIGS, change.subject()));
      // The subject has some partitions by name, or only their number.
      case "leader", "damage" ->
          only(
              change,
              change.subject().endsWith(" partitions")
                  || change.hasCutSubject()
                  || Stream.of(change.subject().split(", ", -1))
                      .map(partition -> partition.substring(0, partition.lastIndexOf('-')))
                      .allMatch(topic -> maySee(access, AclOperation.DESCRIBE, topic)));
      default -> Stream.of(change);
    };
  }

  private static Stream<RecordedChange> only(RecordedChange change, boolean visible) {
    return visible ? Stream.of(change) : Stream.empty();
  }

  private static boolean maySee(RequestAccess access, AclOperation operation, String topic) {
    return access.allowsQuietly(operation, ResourceType.TOPIC, topic);
  }

  private static HttpReply unknown(HttpCall call) {
    throw HttpException.notFound("/api/" + call.part("path"));
  }
}
