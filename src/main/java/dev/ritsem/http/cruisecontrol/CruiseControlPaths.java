package dev.ritsem.http.cruisecontrol;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ritsem.http.HttpCall;
import dev.ritsem.http.HttpFault;
import dev.ritsem.http.HttpMethod;
import dev.ritsem.http.HttpPath;
import dev.ritsem.http.HttpReply;
import dev.ritsem.insight.Balancing;
import dev.ritsem.insight.ClusterReader;
import dev.ritsem.insight.ClusterState;
import dev.ritsem.insight.DrainPlan;
import dev.ritsem.insight.ReplicaMover;
import dev.ritsem.insight.ReplicaMover.Move;
import dev.ritsem.metadata.balance.BalanceImage;
import dev.ritsem.metadata.balance.BalanceRequest.Command;
import dev.ritsem.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.topic.TopicsImage;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.Clock;
import dev.ritsem.model.CompletionCause;
import dev.ritsem.model.IdSource;
import dev.ritsem.model.WireException;
import dev.ritsem.server.BalanceReport;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * The paths of Cruise Control's REST API. As there, POST requests are dry runs unless they have
 * {@code dryrun=false}. Responses are always JSON. Goals and limits of requests are ignored: the
 * balancer has its own.
 */
public final class CruiseControlPaths {
  private static final String PREFIX = "/kafkacruisecontrol/";
  private static final String TASK = "User-Task-ID";
  private static final int ERROR = 500;

  /** Enough for the names of thousands of topics. */
  private static final int BODY_BYTES_MAX = 1 << 20;

  private final ClusterReader cluster;
  private final Balancing balancing;
  private final Supplier<ClusterImage> image;
  private final Clock clock;
  private final IdSource ids;
  private final UserTasks tasks = new UserTasks();
  private final TopicConfiguration topics;
  private final RemovedDisks disks;

  private CruiseControlPaths(
      ClusterReader cluster, Supplier<ClusterImage> image, Clock clock, IdSource ids) {
    this.cluster = cluster;
    this.balancing = new Balancing(cluster);
    this.image = image;
    this.clock = clock;
    this.ids = ids;
    this.topics = new TopicConfiguration(cluster, image);
    this.disks = new RemovedDisks(cluster);
  }

  /** What the balancer does, in Cruise Control's form. */
  private record State(
      @JsonProperty("MonitorState") Map<String, Object> monitor,
      @JsonProperty("ExecutorState") Map<String, Object> executor,
      @JsonProperty("AnalyzerState") Map<String, Object> analyzer,
      int version) {}

  private record Tasks(List<UserTasks.UserTask> userTasks, int version) {}

  private record Proposals(
      OptimizationResult.Summary summary,
      List<OptimizationResult.Proposal> proposals,
      int version) {}

  private record Fault(String errorMessage, int version) {}

  private record Message(String message, int version) {}

  /**
   * The paths.
   *
   * @param image of this node
   */
  public static List<HttpPath> of(
      ClusterReader cluster, Supplier<ClusterImage> image, Clock clock, IdSource ids) {
    CruiseControlPaths paths = new CruiseControlPaths(cluster, image, clock, ids);
    return List.of(
        get("state", "What the balancer does.").answerLater(call -> paths.state()),
        get("load", "The load of each node.").answerLater(call -> paths.load()),
        get("proposals", "What would move to even out all nodes.")
            .answerLater(call -> paths.proposals()),
        get("user_tasks", "The latest requests at this node, with their state.")
            .option("user_task_ids", "The ids of some, with commas between them.")
            .option("fetch_completed_task", "true: with their responses.")
            .answerLater(paths::tasks),
        post("rebalance", "Evens out all nodes.", 0)
            .answerLater(call -> paths.run(call, Command.START)),
        post("add_broker", "Gives nodes their share.", 0)
            .answerLater(call -> paths.run(call, Command.FILL)),
        post("remove_broker", "Gives the replicas of nodes to others.", 0)
            .answerLater(call -> paths.run(call, Command.EMPTY)),
        post("demote_broker", "Gives the leaderships of nodes to others.", 0)
            .answerLater(paths::demote),
        post("topic_configuration", "Changes the replication factor of topics.", BODY_BYTES_MAX)
            .option("topic", "A pattern for names, if the body does not have them.")
            .option("replication_factor", "Of these topics.")
            .answerLater(call -> paths.run(call, "topic_configuration", paths.topics::plan)),
        post("remove_disks", "Moves the replicas in log directories to others of their nodes.", 0)
            .option("brokerid_and_logdirs", "For example 1-/disk-2,2-/disk-1.")
            .answerLater(call -> paths.run(call, "remove_disks", paths.disks::plan)),
        post("stop_proposal_execution", "Stops the balancer, until the next request.", 0)
            .answerLater(call -> paths.stop()));
  }

  private static HttpPath.Plan get(String name, String about) {
    return HttpPath.get(PREFIX + name, "Cruise Control: " + about)
        .needs(AclOperation.DESCRIBE_CONFIGS);
  }

  private static HttpPath.Plan post(String name, String about, int bodyBytesMax) {
    return HttpPath.change(HttpMethod.POST, PREFIX + name, "Cruise Control: " + about, bodyBytesMax)
        .option("dryrun", "false: does it; otherwise it only shows the plan.")
        .option("brokerid", "The numbers of nodes, with commas between them.")
        .needs(AclOperation.ALTER);
  }

  private CompletionStage<BalanceReport> report(@Nullable ControlBalancer command) {
    return cluster.state().thenCompose(state -> balancing.report(state, command));
  }

  private CompletionStage<HttpReply> state() {
    return report(null)
        .thenApply(
            report -> {
              int moving = BalanceImage.of(image.get()).moving().size();
              String date =
                  Instant.ofEpochMilli(clock.nowMs()).truncatedTo(ChronoUnit.SECONDS).toString();
              return HttpReply.json(
                  new State(
                      Map.of("state", "RUNNING", "monitoringCoveragePct", 100.0),
                      Map.of(
                          "state",
                          moving == 0
                              ? "NO_TASK_IN_PROGRESS"
                              : "INTER_BROKER_REPLICA_MOVEMENT_TASK_IN_PROGRESS",
                          "numInProgressPartitionMovements",
                          moving,
                          "numTotalPartitionMovements",
                          moving + report.moves(),
                          "finishedDataMovement",
                          0,
                          "totalDataToMove",
                          report.copiedBytes() >> 20,
                          "triggeredTaskReason",
                          "%s (Date: %s)".formatted(report.status().text(), date)),
                      Map.of("isProposalReady", true),
                      1));
            });
  }

  private CompletionStage<HttpReply> load() {
    return cluster
        .state()
        .thenCompose(
            state ->
                balancing
                    .report(state, null)
                    .thenCombine(
                        balancing.processorUse(state),
                        (report, cpu) ->
                            HttpReply.json(OptimizationResult.loads(report.plan().before(), cpu))));
  }

  private CompletionStage<HttpReply> proposals() {
    return report(new ControlBalancer(Command.START, List.of()))
        .thenApply(
            report ->
                HttpReply.json(
                    new Proposals(
                        OptimizationResult.of(report, Map.of()).summary(),
                        OptimizationResult.proposals(report),
                        1)));
  }

  private CompletionStage<HttpReply> tasks(HttpCall call) {
    List<String> wanted =
        call.parameter("user_task_ids").map(text -> List.of(text.split(","))).orElse(List.of());
    return tasks
        .find(wanted, call.parameter("fetch_completed_task").filter("true"::equals).isPresent())
        .thenApply(found -> HttpReply.json(new Tasks(found, 1)));
  }

  private CompletionStage<HttpReply> run(HttpCall call, Command command) {
    ControlBalancer wanted = new ControlBalancer(command, brokers(call));
    if (command != Command.START && wanted.brokers().isEmpty()) {
      throw HttpFault.badRequest("the parameter brokerid is missing");
    }
    return run(call, name(command), (unused, state) -> plan(state, wanted));
  }

  private CompletionStage<PlannedTask> plan(ClusterState state, ControlBalancer wanted) {
    requireKnown(state, wanted.brokers());
    return balancing
        .report(state, wanted)
        .thenCombine(
            balancing.processorUse(state),
            (report, cpu) ->
                new PlannedTask(
                    OptimizationResult.of(report, cpu),
                    () -> begin(wanted),
                    () -> CompletableFuture.completedFuture(isExecuted(wanted, image.get()))));
  }

  private static String name(Command command) {
    return switch (command) {
      case FILL -> "add_broker";
      case EMPTY -> "remove_broker";
      default -> "rebalance";
    };
  }

  private static boolean isExecuted(ControlBalancer command, ClusterImage image) {
    BalanceImage state = BalanceImage.of(image);
    if (state.paused()) {
      return false;
    }
    if (command.command() == Command.EMPTY) {
      return TopicsImage.of(image).all().stream()
          .flatMap(topic -> topic.partitions().stream())
          .anyMatch(one -> command.brokers().stream().anyMatch(one::hasReplica));
    }
    return state.requested() || !state.settled().containsAll(command.brokers());
  }

  /**
   * Plans a task, and begins it unless it is a dry run. A client that repeats a request with its id
   * gets the first response, and nothing is repeated.
   */
  private CompletionStage<HttpReply> run(
      HttpCall call,
      String name,
      BiFunction<HttpCall, ClusterState, CompletionStage<PlannedTask>> planner) {
    String repeated = call.header(TASK).orElse("");
    Optional<String> known = tasks.response(repeated);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(reply(repeated, known.get()));
    }
    return orFault(
        cluster
            .state()
            .thenCompose(state -> planner.apply(call, state))
            .thenCompose(
                task ->
                    isDry(call)
                        ? CompletableFuture.completedFuture(add(name, task, false))
                        : task.begin().get().thenApply(begun -> add(name, task, true))));
  }

  private HttpReply add(String name, PlannedTask task, boolean begun) {
    String text = new String(HttpReply.jsonBytes(task.result()), StandardCharsets.UTF_8);
    String id = ids.nextUuid().toString();
    tasks.add(
        id,
        "POST " + PREFIX + name,
        clock.nowMs(),
        text,
        begun ? task.isUnfinished() : () -> CompletableFuture.completedFuture(false));
    return reply(id, text);
  }

  private static HttpReply reply(String id, String text) {
    return HttpReply.text(HttpReply.JSON, text).with(Map.of(TASK, id));
  }

  /** Strimzi reads the reason of a refusal from this form, and looks for some words in it. */
  private static CompletionStage<HttpReply> orFault(CompletionStage<HttpReply> reply) {
    return reply.exceptionally(
        failure -> {
          Throwable cause = CompletionCause.of(failure);
          if (cause instanceof IllegalArgumentException || cause instanceof WireException) {
            String text = "%s: %s".formatted(cause.getClass().getSimpleName(), cause.getMessage());
            return HttpReply.json(ERROR, new Fault(text, 1));
          }
          throw new CompletionException(cause);
        });
  }

  /** An earlier stop_proposal_execution has paused the balancer. */
  private CompletionStage<Void> begin(ControlBalancer wanted) {
    return balancing
        .control(wanted)
        .thenCompose(done -> balancing.control(new ControlBalancer(Command.RESUME, List.of())));
  }

  private static boolean isDry(HttpCall call) {
    return !call.parameter("dryrun").filter("false"::equalsIgnoreCase).isPresent();
  }

  private static List<BrokerId> brokers(HttpCall call) {
    return Stream.of(call.parameter("brokerid").orElse("").split(","))
        .map(String::trim)
        .filter(one -> !one.isEmpty())
        .map(CruiseControlPaths::broker)
        .distinct()
        .toList();
  }

  private static BrokerId broker(String text) {
    if (!text.matches("\\d{1,9}")) {
      throw HttpFault.badRequest(
          "the parameter brokerid is numbers with commas between them, but has '%s'"
              .formatted(text));
    }
    return new BrokerId(Integer.parseInt(text));
  }

  private static void requireKnown(ClusterState state, List<BrokerId> brokers) {
    for (BrokerId one : brokers) {
      if (!state.brokers().containsKey(one.value())) {
        throw new IllegalArgumentException("Broker %s does not exist.".formatted(one));
      }
    }
  }

  private CompletionStage<HttpReply> demote(HttpCall call) {
    return orFault(cluster.state().thenCompose(state -> demote(call, state)));
  }

  private CompletionStage<HttpReply> demote(HttpCall call, ClusterState state) {
    List<BrokerId> brokers = brokers(call);
    requireKnown(state, brokers);
    Set<Integer> demoted = brokers.stream().map(BrokerId::value).collect(Collectors.toSet());
    ReplicaMover mover = new ReplicaMover(cluster);
    return mover
        .movingSince(state)
        .thenCompose(
            moving -> {
              List<Move> moves = DrainPlan.leadershipsAway(state, demoted, moving);
              HttpReply reply =
                  HttpReply.json(new Message(moves.size() + " leaderships go to other nodes", 1));
              return mover.move(isDry(call) ? List.of() : moves).thenApply(done -> reply);
            });
  }

  private CompletionStage<HttpReply> stop() {
    return balancing
        .control(new ControlBalancer(Command.PAUSE, List.of()))
        .thenApply(
            done ->
                HttpReply.json(
                    new Message(
                        "Stopped; 'ritsem balance --resume' lets the balancer continue.", 1)));
  }
}
