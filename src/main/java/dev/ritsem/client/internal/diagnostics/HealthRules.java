package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.LetterCase;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.admin.Health.Node;
import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.client.internal.diagnostics.ClusterState.Located;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectory;
import dev.ritsem.wire.calls.BalancePlan.Obstacle;
import dev.ritsem.wire.calls.BalanceReport;
import dev.ritsem.wire.calls.BalancerStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Finds the problems in the state of a cluster. */
public final class HealthRules {
  /** How many subjects a problem names; the console and {@code health NAME} have all. */
  private static final int EXAMPLES = 10;

  /** Groups whose oldest unread record is older than this are a problem. */
  private static final long BEHIND_S = 300;

  private static final String GROUPS_BEHIND = "groups-behind";
  private static final String GROUPS_HELD = "groups-held";
  private static final String STOPPED_BY_RESTARTS = "stopped-by-restarts";
  private static final String FAILED_CONNECTORS = "failed-connectors";
  private static final String NO_RACK = "no-rack";
  private static final Set<String> LASTING =
      Set.of(
          GROUPS_BEHIND,
          GROUPS_HELD,
          STOPPED_BY_RESTARTS,
          FAILED_CONNECTORS,
          NO_RACK,
          LinkProblems.KIND,
          BackupProblems.KIND,
          BackupProblems.RESTORING,
          Redundancy.FEW_VOTERS,
          Redundancy.UNREPLICATED,
          RestartProblems.REPEATED,
          ResourceProblems.MEMORY,
          LateCopies.KIND,
          DamagedRemoteSegments.KIND,
          DamageProblems.UNCOMPARED,
          DamageProblems.UNREADABLE_REMOTE);

  private HealthRules() {}

  /**
   * Checks a state.
   *
   * @param groups those that the reader of the result may see
   */
  public static Health of(ClusterState state, LogDirectories directories, GroupLags groups) {
    List<Problem> problems = new ArrayList<>();
    problems.addAll(ResourceProblems.of(state, directories.known()));
    String missing = missing(state);
    Map<TopicPartition, SuspectLogs> suspects = SuspectLogs.of(state, directories);
    partitions(
        problems,
        state,
        Status.FAILING,
        "offline-partitions",
        "without a leader: produce and fetch requests fail",
        missing,
        one -> !one.partition().hasLeader());
    problems.addAll(DamageProblems.of(state, directories, suspects));
    disks(problems, directories.known());
    for (LogDirectory one : directories.known()) {
      problems.addAll(RestartProblems.of(one.broker(), one.details().restarts()));
    }
    partitions(
        problems,
        state,
        Status.FAILING,
        "under-min-isr",
        "with fewer in-sync replicas than min.insync.replicas: writes with acks=all fail",
        missing,
        one -> one.partition().hasLeader() && one.isUnderMinIsr());
    racks(problems, state, missing);
    nodes(problems, state);
    partitions(
        problems,
        state,
        Status.DEGRADED,
        "under-replicated",
        "with out-of-sync replicas",
        missing,
        one ->
            one.partition().hasLeader()
                && one.partition().lacksReplicas()
                && !state.refusesWrites(one));
    restarts(problems, state);
    problems.addAll(DamagedRemoteSegments.problems(directories.copies()));
    problems.addAll(LateCopies.problems(directories.copies()));
    quorum(problems, state);
    problems.addAll(VoterHealth.problems(state));
    problems.addAll(Redundancy.problems(state));
    groups(problems, groups.groups());
    unknown(problems, state, directories, groups);
    problems.sort(Comparator.comparing(Problem::severity).reversed());
    Status status = problems.isEmpty() ? Status.HEALTHY : problems.get(0).severity();
    return new Health(
        status,
        status == Status.HEALTHY
            ? (state.brokers().size() == 1
                    ? "The node is up"
                    : "All %s nodes are up".formatted(state.brokers().size()))
                + ", and all replicas are in sync"
            : problems.get(0).text(),
        List.copyOf(problems),
        state.brokers().values().stream()
            .map(broker -> node(state, directories, suspects, broker))
            .toList(),
        state.topics().size(),
        (int) state.partitions().count(),
        state.controller());
  }

  /** Adds what has failed in Kafka Connect. */
  public static Health with(Health health, Connectors connectors) {
    List<Problem> all = new ArrayList<>();
    List<String> failed = connectors.failed();
    if (!failed.isEmpty()) {
      all.add(
          problem(
              Status.DEGRADED,
              FAILED_CONNECTORS,
              count(failed.size(), "connector or task", "connectors and tasks")
                  + " failed in Kafka Connect",
              failed,
              "Fix the cause, then run 'ritsem connect restart --failed'"));
    }
    if (!connectors.missing().isEmpty()) {
      all.add(unknown(List.of(connectors.missing()), /* exceedsHeap= */ false));
    }
    return plus(health, all);
  }

  /** Adds problems, which may change the status and the summary. */
  public static Health plus(Health health, List<Problem> more) {
    List<Problem> all = new ArrayList<>(health.problems());
    all.addAll(more);
    all.sort(Comparator.comparing(Problem::severity).reversed());
    Status worst = all.isEmpty() ? Status.HEALTHY : all.get(0).severity();
    return new Health(
        worst,
        worst == Status.HEALTHY ? health.summary() : all.get(0).text(),
        List.copyOf(all),
        health.nodes(),
        health.topics(),
        health.partitions(),
        health.controller());
  }

  /** Adds notes: the balancer is stuck, or partitions are hot, which it cannot cure. */
  public static Health with(Health health, BalanceReport balancer) {
    List<Problem> all = new ArrayList<>(health.problems());
    if (balancer.status().phase() == BalancerStatus.Phase.STUCK) {
      all.add(
          problem(
              Status.HEALTHY,
              "balancer-stuck",
              "The balancer cannot move replicas: " + balancer.status().text(),
              List.of(),
              "Run 'ritsem balance' for the reasons and next steps"));
    }
    for (Obstacle hot : balancer.plan().obstacles()) {
      all.add(
          problem(
              Status.HEALTHY,
              "hot-partition",
              "Hot partition: " + hot.reason(),
              List.of(hot.subject()),
              hot.remedy()));
    }
    return new Health(
        health.status(),
        health.summary(),
        List.copyOf(all),
        health.nodes(),
        health.topics(),
        health.partitions(),
        health.controller());
  }

  private static void partitions(
      List<Problem> problems,
      ClusterState state,
      Status severity,
      String kind,
      String what,
      String next,
      Predicate<Located> affected) {
    // The examples begin with the user's own topics.
    List<String> names =
        state
            .partitions()
            .filter(affected)
            .sorted(Comparator.comparing(one -> one.topic().name().startsWith("_")))
            .map(Located::name)
            .toList();
    if (!names.isEmpty()) {
      problems.add(
          problem(severity, kind, count(names.size(), "partition") + " " + what, names, next));
    }
  }

  private static void racks(List<Problem> problems, ClusterState state, String missing) {
    partitions(
        problems,
        state,
        Status.FAILING,
        "under-min-racks",
        "in sync in fewer racks than ritsem.min.insync.racks: writes with acks=all fail",
        missing
            + ". To write without the missing rack, lower ritsem.min.insync.racks: see docs/guides/operate/span-sites.md",
        one ->
            one.partition().hasLeader()
                && state.lackRacks(one, one.partition().isr())
                && !state.lackRacks(one, one.partition().replicas()));
    partitions(
        problems,
        state,
        Status.FAILING,
        "too-few-racks",
        "with replicas in fewer racks than ritsem.min.insync.racks: writes with acks=all fail",
        "Set broker.rack on every broker and spread the replicas with 'ritsem balance --now', or lower ritsem.min.insync.racks",
        one -> state.lackRacks(one, one.partition().replicas()));
    List<String> withoutRack =
        state.brokers().values().stream()
            .filter(broker -> !broker.hasRack())
            .map(broker -> Integer.toString(broker.id()))
            .toList();
    if (!withoutRack.isEmpty()
        && state.topics().values().stream().anyMatch(topic -> topic.minRacks() > 1)) {
      problems.add(
          problem(
              Status.DEGRADED,
              NO_RACK,
              "N%s no broker.rack: replicas there do not count for ritsem.min.insync.racks"
                  .formatted(nodes(withoutRack, "has", "have").substring(1)),
              withoutRack,
              "Set broker.rack on every broker, and restart those that lacked it"));
    }
  }

  /** What brings missing replicas back. */
  private static String missing(ClusterState state) {
    List<String> down = down(state);
    return down.isEmpty()
        ? "Run 'ritsem health PARTITION' to see which replica is lagging and why"
        : "The partitions recover automatically once %s up again"
            .formatted(nodes(down, "is", "are"));
  }

  private static List<String> down(ClusterState state) {
    return state.brokers().values().stream()
        .filter(broker -> !broker.up())
        .map(broker -> Integer.toString(broker.id()))
        .toList();
  }

  private static String nodes(List<String> ids, String is, String are) {
    return ids.size() == 1
        ? "node %s %s".formatted(ids.get(0), is)
        : "nodes %s %s".formatted(String.join(", ", ids), are);
  }

  private static void disks(List<Problem> problems, List<LogDirectory> directories) {
    List<String> failed = names(directories, LogDirectory::failed);
    if (!failed.isEmpty()) {
      problems.add(
          problem(
              Status.DEGRADED,
              "failed-disks",
              count(failed.size(), "log directory", "log directories") + " offline",
              failed,
              "See the node's log for the cause. Free up space or replace the disk, then"
                  + " restart the node"));
    }
    List<String> files =
        directories.stream()
            .filter(one -> one.details().files().areMany())
            .map(one ->
                "node %s:%s of %s"
                    .formatted(
                        one.broker(), one.details().files().open(), one.details().files().limit()))
            .distinct()
            .toList();
    if (!files.isEmpty()) {
      problems.add(
          problem(
              Status.DEGRADED,
              "open-files",
              count(files.size(), "node")
                  + " close to the open file limit: at the limit, new partitions and connections fail",
              files,
              "Raise the limit (ulimit -n, or LimitNOFILE of the service) and restart the node, or"
                  + " delete partitions"));
    }
    List<String> strays =
        directories.stream()
            .flatMap(one ->
                one.strays().stream()
                    .map(
                        stray -> "node %s:%s/%s".formatted(one.broker(), one.path(), stray.name())))
            .toList();
    if (!strays.isEmpty()) {
      problems.add(
          problem(
              Status.HEALTHY,
              "stray-partitions",
              count(strays.size(), "directory", "directories")
                  + " with stray records that a node has set aside: the partition is not in"
                  + " the cluster metadata, or a recovery or a repair took them out of its log",
              strays,
              "The node removes them after ritsem.stray.retention.ms. If you need their records, for example after an unclean election, move them out of the log directory now"));
    }
    List<String> full = names(directories, one -> !one.failed() && one.isNearlyFull());
    if (!full.isEmpty()) {
      problems.add(
          problem(
              Status.DEGRADED,
              "full-disks",
              count(full.size(), "disk is", "disks are") + " nearly full",
              full,
              "Lower retention.bytes or retention.ms of the largest topics, or move partitions to"
                  + " other nodes"));
    }
  }

  private static List<String> names(
      List<LogDirectory> directories, Predicate<LogDirectory> affected) {
    return directories.stream()
        .filter(affected)
        .map(one -> "node %s:%s".formatted(one.broker(), one.path()))
        .toList();
  }

  private static void nodes(List<Problem> problems, ClusterState state) {
    List<String> down = down(state);
    if (!down.isEmpty()) {
      List<String> voters =
          state.voters().stream()
              .map(one -> Integer.toString(one.id()))
              .filter(down::contains)
              .toList();
      problems.add(
          problem(
              Status.DEGRADED,
              "nodes-down",
              "N" + nodes(down, "is down", "are down").substring(1),
              down,
              (down.size() == 1
                      ? "Start the node. The end of its log shows why it stopped. If it is running, check its disks and its network"
                      : "Start the nodes. Their logs show why they stopped")
                  + (voters.isEmpty() ? "" : ". " + replacement(voters, state))));
    }
  }

  private static String replacement(List<String> voters, ClusterState state) {
    String role =
        "N%s in the metadata quorum"
            .formatted(nodes(voters, "is a voter", "are voters").substring(1));
    boolean hasSpare =
        state.brokers().values().stream()
            .anyMatch(broker ->
                broker.up() && state.voters().stream().noneMatch(one -> one.id() == broker.id()));
    if (!hasSpare || state.controller() == ClusterState.NONE) {
      return role + ", and no other broker can take over";
    }
    return role
        + ". If another node has the controller role, it takes over, by default after 15 minutes. The log of the controller, node %s, shows what the replacement is waiting for"
            .formatted(state.controller());
  }

  private static void restarts(List<Problem> problems, ClusterState state) {
    List<Located> stopped = state.partitions().filter(Located::isStoppedByRestarts).toList();
    if (!stopped.isEmpty()) {
      Located first = stopped.get(0);
      problems.add(
          problem(
              Status.DEGRADED,
              STOPPED_BY_RESTARTS,
              count(stopped.size(), "partition")
                  + " with no more replicas than min.insync.replicas: writes with acks=all will"
                  + " fail during the next restart",
              stopped.stream().map(Located::name).toList(),
              "Add a replica with 'ritsem topics --alter --replication-factor', or run 'ritsem configs --alter --topic %s --add-config min.insync.replicas=%s'"
                  .formatted(first.topic().name(), first.partition().replicas().size() - 1)));
    }
  }

  private static void groups(List<Problem> problems, List<GroupLag> groups) {
    Map<HoldingTransaction, List<String>> held = new LinkedHashMap<>();
    List<String> behind = new ArrayList<>();
    List<String> idle = new ArrayList<>();
    for (GroupLag group : groups) {
      if (group.seconds() != null && group.seconds() >= BEHIND_S) {
        if (group.heldBy() == null) {
          (group.isEmpty() ? idle : behind).add(group.group());
        } else {
          held.computeIfAbsent(group.heldBy(), key -> new ArrayList<>()).add(group.group());
        }
      }
    }
    held.forEach((transaction, names) ->
        problems.add(
            problem(
                Status.DEGRADED,
                GROUPS_HELD,
                "%s blocked by %s"
                    .formatted(
                        count(names.size(), "group is", "groups are"), transaction.describe()),
                names,
                sentence(transaction.next()))));
    if (!idle.isEmpty()) {
      problems.add(
          problem(
              Status.HEALTHY,
              "groups-idle",
              "%s lagging by more than %s"
                  .formatted(
                      count(idle.size(), "group without members is", "groups without members are"),
                      Quantities.duration(BEHIND_S)),
              idle,
              "Start the consumers, or delete groups that you no longer need"));
    }
    if (!behind.isEmpty()) {
      problems.add(
          problem(
              Status.DEGRADED,
              GROUPS_BEHIND,
              "%s lagging by more than %s"
                  .formatted(
                      count(behind.size(), "group is", "groups are"),
                      Quantities.duration(BEHIND_S)),
              behind,
              "Run 'ritsem health GROUP' to see the cause. Delete groups that you no longer need"));
    }
  }

  private static String sentence(String text) {
    return LetterCase.upper(text.substring(0, 1)) + text.substring(1);
  }

  private static void unknown(
      List<Problem> problems, ClusterState state, LogDirectories directories, GroupLags groups) {
    List<String> unknown = new ArrayList<>(state.unknown());
    directories
        .missing()
        .forEach((node, reason) -> unknown.add("the disks of node %s: %s".formatted(node, reason)));
    groups.missing().forEach(reason -> unknown.add("groups on " + reason));
    groups.groups().stream()
        .filter(group -> group.lag() == null)
        .forEach(
            group -> unknown.add("the lag of %s: %s".formatted(group.group(), group.unknown())));
    if (!unknown.isEmpty()) {
      problems.add(unknown(unknown, groups.exceedsHeap()));
    }
  }

  static Problem unknown(List<String> subjects, boolean exceedsHeap) {
    return problem(
        Status.UNKNOWN,
        "unknown",
        "Could not check " + byReason(subjects),
        subjects,
        subjects.stream().anyMatch(one -> one.contains("cannot be resolved"))
            ? "Check advertised.listeners: this machine cannot resolve the host that a node advertises"
            : exceedsHeap
                ? GroupLags.HEAP_ADVICE
                : "Problems can go undetected while a node is unreachable or you lack a permission");
  }

  /** Says each reason once, for subjects like {@code the disks of node 1: the reason}. */
  private static String byReason(List<String> subjects) {
    Map<String, List<String>> grouped = new LinkedHashMap<>();
    for (String subject : subjects) {
      int end = subject.contains(": ") ? subject.indexOf(": ") : subject.length();
      grouped
          .computeIfAbsent(subject.substring(end), first -> new ArrayList<>())
          .add(subject.substring(0, end));
    }
    return grouped.entrySet().stream()
        .limit(EXAMPLES)
        .map(one -> list(one.getValue()) + one.getKey())
        .collect(Collectors.joining("; "));
  }

  /** Whether the cluster does its work. Some problems of groups and settings stay for long. */
  public static boolean isServing(Health health) {
    return health.problems().stream()
        .filter(one -> one.severity() != Status.HEALTHY)
        .allMatch(one -> LASTING.contains(one.kind()));
  }

  private static void quorum(List<Problem> problems, ClusterState state) {
    if (state.controller() == ClusterState.NONE
        && problems.stream().noneMatch(one -> one.kind().equals(ResourceProblems.LOST_QUORUM))) {
      problems.add(
          0,
          problem(
              Status.FAILING,
              "no-controller",
              "No active controller: topics cannot be changed, and leaders cannot be elected",
              List.of(),
              "A majority of the voters must be running and able to reach each other"));
    }
  }

  static Problem problem(
      Status severity, String kind, String text, List<String> names, String next) {
    return new Problem(
        severity, kind, names.size(), text, names.stream().limit(EXAMPLES).toList(), next);
  }

  private static Node node(
      ClusterState state,
      LogDirectories directories,
      Map<TopicPartition, SuspectLogs> suspects,
      Broker broker) {
    return new Node(
        broker.id(),
        broker.host() + ":" + broker.port(),
        broker.up(),
        broker.id() == state.controller(),
        count(state.partitions(), one -> one.partition().leader() == broker.id()),
        count(state.partitions(), one -> one.partition().replicas().contains(broker.id())),
        RestartRules.check(state, directories, suspects, broker.id()));
  }

  private static int count(Stream<Located> partitions, Predicate<Located> test) {
    return (int) partitions.filter(test).count();
  }

  static String count(int number, String noun) {
    return count(number, noun, noun + "s");
  }

  static String count(int number, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", number, number == 1 ? one : many);
  }

  /** For a sentence: some names, and how many more there are. */
  static String list(List<String> names) {
    String shown = names.stream().limit(3).collect(Collectors.joining(", "));
    return names.size() > 3 ? shown + " and " + (names.size() - 3) + " more" : shown;
  }
}
