package dev.ritsem.tool.cli.topic;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.admin.Reassignment;
import dev.ritsem.client.internal.diagnostics.ReplicationFactor;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Creates, lists, describes, extends, empties, deletes and undeletes topics; option names are those
 * of Kafka's tool.
 */
@Command(
    name = "topics",
    description = "Create, list, describe, alter, empty, delete and undelete topics.",
    footer = {
      "",
      "Examples:",
      "  ritsem topics --list",
      "  ritsem topics --create --topic rides --partitions 3 --config retention.ms=86400000",
      "  ritsem topics --describe --topic rides --output json",
      "  ritsem topics --alter --topic rides --partitions 6",
      "  ritsem topics --empty --topic rides",
      "  ritsem topics --delete --topic rides",
      "  ritsem topics --list --deleted",
      "  ritsem topics --undelete --topic rides",
      "  ritsem topics --list --topic 'rides-.*'",
      "",
      "Except with --create, --topic is treated as a regular expression if it contains characters",
      "that are not valid in a topic name, as in 'rides-.*'. On a terminal, deleting or purging",
      "by a regular expression lists the topics and asks first.",
      "",
      "Exit codes: 0 success; 1 rejected, or a node did not respond; 2 invalid usage; 5 no broker",
      "responded."
    })
public final class TopicsCommand extends RitsemCommand {
  /** The response has a kilobyte or two for each. */
  private static final int TOPICS_PER_REQUEST = 1_000;

  /** In place of an offset before which records are deleted. */
  private static final long ALL_RECORDS = -1;

  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]+");

  private static final Pattern BROKER_ID = Pattern.compile("\\d{1,9}");

  @ArgGroup(multiplicity = "0..1", exclusive = true)
  private Action action = new Action();

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "The topic, or a regular expression; see below.")
  private @Nullable String topic;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Number of partitions; with --alter, the new total.")
  private @Nullable Integer partitions;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "Number of replicas of each partition. With --alter, replicas are added or removed in the background.")
  private @Nullable Short replicationFactor;

  @Option(
      names = "--replica-assignment",
      paramLabel = "LIST",
      description =
          "With --create or --alter: the broker IDs for each partition, preferred leader "
              + "first. For example, 1:2,2:3 describes two partitions with two replicas each. "
              + "With --alter, list the existing partitions too; they are not moved.")
  private @Nullable String assignment;

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "A config for the new topic. May be repeated.")
  private Map<String, String> configs = new LinkedHashMap<>();

  @Option(names = "--if-not-exists", description = "With --create: succeed if the topic exists.")
  private boolean ifNotExists;

  @Option(
      names = "--if-exists",
      description = "Without --create: succeed if the topic does not exist.")
  private boolean ifExists;

  @Option(
      names = "--under-replicated-partitions",
      description = "With --describe: only partitions with a replica that is not in sync.")
  private boolean underReplicated;

  @Option(
      names = "--unavailable-partitions",
      description = "With --describe: only partitions without a leader.")
  private boolean unavailable;

  @Option(
      names = "--under-min-isr-partitions",
      description =
          "With --describe: only partitions with fewer in-sync replicas than min.insync.replicas,"
              + " or in fewer racks than ritsem.min.insync.racks.")
  private boolean underMinIsr;

  @Option(
      names = "--at-min-isr-partitions",
      description =
          "With --describe: only partitions with exactly min.insync.replicas in-sync replicas.")
  private boolean atMinIsr;

  @Option(
      names = "--topics-with-overrides",
      description = "With --describe: only topics with config overrides, without their partitions.")
  private boolean withOverrides;

  @Option(
      names = "--offsets",
      description = "With --describe: also show the start and end offset of each partition.")
  private boolean offsets;

  @Option(names = "--exclude-internal", description = "Exclude internal topics.")
  private boolean excludeInternal;

  @Option(
      names = "--deleted",
      description = "With --list: the deleted topics that can be undeleted.")
  private boolean deleted;

  @Option(
      names = "--purge",
      description = "Remove a deleted topic for good. With --delete: do both.")
  private boolean purge;

  @Option(
      names = "--topic-id",
      paramLabel = "ID",
      description = "With --undelete or --purge: the deleted topic, if several have the same name.")
  private @Nullable String topicId;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean agreed;

  private final Console console;

  public TopicsCommand(Console console) {
    this.console = console;
  }

  static final class Action {
    @Option(names = "--create", description = "Create the topic.")
    private boolean create;

    @Option(names = "--list", description = "List topic names.")
    private boolean list;

    @Option(names = "--describe", description = "Show partitions, leaders, replicas and configs.")
    private boolean describe;

    @Option(names = "--alter", description = "Add partitions.")
    private boolean alter;

    @Option(names = "--empty", description = "Delete all records of the topic.")
    private boolean empty;

    @Option(
        names = "--delete",
        description = "Delete the topic. By default, it can be undeleted for a day.")
    private boolean delete;

    @Option(
        names = "--undelete",
        description = "Bring a deleted topic back, with its records, configs and group offsets.")
    private boolean undelete;

    boolean isGiven() {
      return create || list || describe || alter || empty || delete || undelete;
    }
  }

  @Override
  public Integer call() {
    checkOptions();
    try (ClusterSession session = ClusterSession.open(connection)) {
      if (action.create) {
        create(session);
      } else if (action.list && deleted) {
        deletedTopics(session).list(findDeleted(session));
      } else if (action.list) {
        list(session);
      } else if (action.describe) {
        return describe(session);
      } else if (action.alter) {
        alter(session);
      } else if (action.empty) {
        empty(session);
      } else if (action.delete) {
        return delete(session);
      } else if (action.undelete) {
        return deletedTopics(session).undelete(requireDeleted(session));
      } else {
        return purge(session);
      }
    }
    return ExitCode.OK;
  }

  /** An option that seems to limit a deletion, or to change something, must not be ignored. */
  private void checkOptions() {
    boolean filters = underReplicated || unavailable || underMinIsr || atMinIsr || withOverrides;
    requireAction(
        assignment != null,
        "--replica-assignment requires --create or --alter",
        action.create || action.alter);
    requireAction(
        replicationFactor != null,
        "--replication-factor requires --create or --alter",
        action.create || action.alter);
    requireAction(
        !configs.isEmpty(),
        "--config requires --create; use 'configs --alter' for an existing topic",
        action.create);
    requireAction(
        partitions != null,
        "--partitions requires --create or --alter",
        action.create || action.alter);
    requireAction(filters, "partition and override filters require --describe", action.describe);
    requireAction(
        !action.isGiven(),
        "specify one of --create, --list, --describe, --alter, --empty, --delete, --undelete and --purge",
        purge);
    requireAction(
        purge, "--purge can be combined only with --delete", action.delete || !action.isGiven());
    requireAction(deleted, "--deleted requires --list", action.list);
    requireAction(
        topicId != null,
        "--topic-id requires --undelete, or --purge without --delete",
        action.undelete || !action.isGiven());
  }

  private static void requireAction(boolean isGiven, String message, boolean fitsAction) {
    if (isGiven && !fitsAction) {
      throw new ToolException(ExitCode.USAGE, message);
    }
  }

  private void create(ClusterSession session) {
    NewTopic wanted =
        assignment == null
            ? new NewTopic(
                named(), Optional.ofNullable(partitions), Optional.ofNullable(replicationFactor))
            : new NewTopic(named(), assigned(assignment));
    wanted.configs(configs);
    try {
      session.request(admin -> admin.createTopic(wanted));
      output.report(
          "Created topic %s.".formatted(named()),
          new JsonObject().with("topic", named()).with("result", "created"));
    } catch (TopicExistsException e) {
      if (!ifNotExists) {
        throw e;
      }
      output.report(
          "Topic %s already exists.".formatted(named()),
          new JsonObject().with("topic", named()).with("result", "exists"));
    }
  }

  private Map<Integer, List<Integer>> assigned(String text) {
    if (action.create && (partitions != null || replicationFactor != null)) {
      throw new ToolException(
          ExitCode.USAGE,
          "with --create, --replica-assignment cannot be combined with --partitions or --replication-factor");
    }
    Map<Integer, List<Integer>> replicas = new LinkedHashMap<>();
    for (String partition : text.split(",", -1)) {
      List<String> brokers = Stream.of(partition.split(":", -1)).map(String::strip).toList();
      if (!brokers.stream().allMatch(BROKER_ID.asMatchPredicate())) {
        throw new ToolException(
            ExitCode.USAGE,
            "--replica-assignment expects broker IDs such as 1:2, not '%s'".formatted(partition));
      }
      replicas.put(replicas.size(), brokers.stream().map(Integer::valueOf).toList());
    }
    return replicas;
  }

  private void list(ClusterSession session) {
    List<TopicListing> topics = listings(session);
    if (!output.isTable()) {
      output.print(
          topics.stream()
              .map(listing ->
                  new JsonObject()
                      .with("topic", listing.name())
                      .with("topicId", listing.topicId())
                      .with("internal", listing.isInternal()))
              .toList());
    } else {
      topics.forEach(listing -> out().println(listing.name()));
    }
  }

  private List<TopicListing> listings(ClusterSession session) {
    Predicate<String> selected = topic == null ? name -> true : selection(topic);
    return session.request(admin -> admin.listTopics()).stream()
        .filter(listing -> selected.test(listing.name()))
        .filter(listing -> !excludeInternal || !listing.isInternal())
        .sorted((left, right) -> left.name().compareTo(right.name()))
        .toList();
  }

  /** What a name or regular expression selects; a comma stands for "or", as in Kafka's tool. */
  private static Predicate<String> selection(String topic) {
    if (isName(topic)) {
      return topic::equals;
    }
    try {
      return Pattern.compile(topic.replace(',', '|')).asMatchPredicate();
    } catch (PatternSyntaxException e) {
      throw new ToolException(
          ExitCode.USAGE, "--topic is not a valid regular expression: " + e.getDescription(), e);
    }
  }

  /** A dot in a name is only a dot, so that deleting a.b never deletes a-b. */
  private static boolean isName(String topic) {
    return NAME.matcher(topic).matches();
  }

  /** The topics to change or describe. A single name may be that of no topic. */
  private List<String> selected(ClusterSession session) {
    if (topic != null && isName(topic)) {
      return List.of(topic);
    }
    List<String> names = listings(session).stream().map(TopicListing::name).toList();
    if (topic != null && names.isEmpty() && !ifExists) {
      throw new ToolException(ExitCode.FAILED, "no topic matches '%s'".formatted(topic));
    }
    return names;
  }

  private int describe(ClusterSession session) {
    PartialResponses responses = new PartialResponses(session, err());
    List<TopicReport> reports = new ArrayList<>();
    List<String> names = selected(session);
    for (int i = 0; i < names.size(); i += TOPICS_PER_REQUEST) {
      reports.addAll(
          reports(
              session,
              responses,
              names.subList(i, Math.min(names.size(), i + TOPICS_PER_REQUEST))));
    }
    if (topic != null && reports.isEmpty() && !ifExists) {
      throw unknown(session, topic);
    }
    reports.removeIf(report -> withOverrides && report.overrides().isEmpty());
    if (!output.isTable()) {
      output.print(
          reports.stream()
              .map(report -> report.json(partition -> isShown(report, partition)))
              .toList());
      return responses.exitCode();
    }
    boolean onlySomePartitions = underReplicated || unavailable || underMinIsr || atMinIsr;
    for (TopicReport report : reports) {
      if (!onlySomePartitions) {
        report.printTopic(out());
      }
      report.printPartitions(out(), partition -> isShown(report, partition));
    }
    return responses.exitCode();
  }

  /** In the order of their names; without those that were deleted meanwhile. */
  private List<TopicReport> reports(
      ClusterSession session, PartialResponses responses, List<String> names) {
    Map<String, Config> known = session.request(admin -> admin.describeTopicConfigs(names));
    List<TopicDescription> found = session.request(admin -> admin.describeTopics(names));
    List<TopicDescription> measured = offsets ? found : List.of();
    Map<TopicPartition, Long> starts =
        responses.offsets(measured, any -> true, OffsetQuery.earliest());
    Map<TopicPartition, Long> ends = responses.offsets(measured, any -> true, OffsetQuery.latest());
    List<TopicReport> reports = new ArrayList<>();
    for (TopicDescription topic : found) {
      Config config = known.get(topic.name());
      if (config != null) {
        reports.add(TopicReport.of(topic, config, starts, ends));
      }
    }
    reports.sort(Comparator.comparing(report -> report.topic().name()));
    return reports;
  }

  private boolean isShown(TopicReport report, TopicPartitionInfo partition) {
    boolean hasLeader = TopicReport.leader(partition).isPresent();
    int inSync = partition.isr().size();
    return !withOverrides
        && (!underReplicated || inSync < partition.replicas().size())
        && (!unavailable || !hasLeader)
        && (!underMinIsr || report.isUnderMinIsr(partition))
        && (!atMinIsr || inSync == report.minInSyncReplicas());
  }

  private void alter(ClusterSession session) {
    Integer total = partitions;
    Short factor = replicationFactor;
    if (total != null && factor == null) {
      addPartitions(session, total);
    } else if (factor != null && factor > 0 && total == null && assignment == null) {
      change(session, name -> changeReplicas(session, name, factor));
    } else {
      throw new ToolException(
          ExitCode.USAGE,
          "--alter requires --partitions, or a --replication-factor of at least 1, but not both; to change topic configs, use: ritsem configs");
    }
  }

  private void changeReplicas(ClusterSession session, String name, int factor) {
    List<Reassignment> moves =
        ReplicationFactor.plan(
            session.request(admin -> admin.describeTopic(name)),
            session.request(admin -> admin.listReassignments()),
            session.request(admin -> admin.describeCluster()).brokers(),
            factor);
    Map<TopicPartition, String> refused =
        moves.isEmpty() ? Map.of() : session.request(admin -> admin.reassignPartitions(moves));
    if (!refused.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          "%s of %s keep their replicas: %s"
              .formatted(
                  refused.size(),
                  Plural.of(moves.size(), "partition"),
                  refused.values().iterator().next()));
    }
    output.report(
        moves.isEmpty()
            ? "Topic %s already has a replication factor of %s.".formatted(name, factor)
            : "Changing the replication factor of %s to %s. '%s' shows the progress."
                .formatted(name, factor, Launcher.commandLine("move")),
        new JsonObject()
            .with("topic", name)
            .with("replicationFactor", factor)
            .with("result", moves.isEmpty() ? "unchanged" : "started"));
  }

  private void addPartitions(ClusterSession session, int total) {
    change(
        session,
        name -> {
          List<List<Integer>> added = addedReplicas(session, name, total);
          session.request(admin -> admin.createPartitions(name, total, added));
          output.report(
              "Topic %s has %s partitions.".formatted(name, total),
              new JsonObject()
                  .with("topic", name)
                  .with("partitions", total)
                  .with("result", "altered"));
        });
  }

  /** As in Kafka's tool, the assignment lists all partitions and the existing ones are ignored. */
  private List<List<Integer>> addedReplicas(ClusterSession session, String name, int total) {
    if (assignment == null) {
      return List.of();
    }
    Map<Integer, List<Integer>> all = assigned(assignment);
    if (all.size() != total) {
      throw new ToolException(
          ExitCode.USAGE,
          "--replica-assignment must list %s, including the existing ones"
              .formatted(Plural.of(total, "partition")));
    }
    int existing = session.request(admin -> admin.describeTopic(name)).partitions().size();
    return all.values().stream().skip(existing).toList();
  }

  private void empty(ClusterSession session) {
    change(
        session,
        name -> {
          Map<TopicPartition, Long> all = new HashMap<>();
          session
              .request(admin -> admin.describeTopic(name))
              .partitions()
              .forEach(one -> {
                if (one.leader() == null) {
                  throw new ToolException(
                      ExitCode.FAILED,
                      "Partition %s of topic %s has no leader, so nothing was deleted; 'ritsem health' shows why"
                          .formatted(one.partition(), name));
                }
                all.put(new TopicPartition(name, one.partition()), ALL_RECORDS);
              });
          session.request(admin -> admin.deleteRecords(all));
          output.report(
              "Deleted all records of topic %s.".formatted(name),
              new JsonObject().with("topic", name).with("result", "emptied"));
        });
  }

  private int delete(ClusterSession session) {
    List<String> names = changed(session);
    if (!isAgreed(purge ? "Delete and purge" : "Delete", names)) {
      return ExitCode.FAILED;
    }
    Set<String> done = new HashSet<>();
    change(
        session,
        names,
        name -> {
          if (purge) {
            deletedTopics(session).deleteAndPurge(name);
          } else {
            session.request(admin -> admin.deleteTopic(name));
            output.report(
                "Deleted topic %s.".formatted(name),
                new JsonObject().with("topic", name).with("result", "deleted"));
            done.add(name);
          }
        });
    if (!done.isEmpty() && output.isTable()) {
      deletedTopics(session).explainUndo(done);
    }
    return ExitCode.OK;
  }

  private int purge(ClusterSession session) {
    List<DeletedTopicListing> topics = requireDeleted(session);
    if (!isAgreed("Purge", topics.stream().map(DeletedTopicListing::name).toList())) {
      return ExitCode.FAILED;
    }
    deletedTopics(session).purge(topics);
    return ExitCode.OK;
  }

  /** A regular expression may select more than the person at the terminal expects. */
  private boolean isAgreed(String verb, List<String> names) {
    if (agreed || !console.isTyped() || topic == null || isName(topic) || names.isEmpty()) {
      return true;
    }
    names.forEach(name -> err().println("  " + name));
    boolean isAgreed =
        console
            .confirm(err(), "%s %s?".formatted(verb, Plural.of(names.size(), "topic")))
            .orElse(false);
    if (!isAgreed) {
      err().println("Nothing was changed.");
    }
    return isAgreed;
  }

  private DeletedTopicActions deletedTopics(ClusterSession session) {
    return new DeletedTopicActions(session, output, out());
  }

  private List<DeletedTopicListing> findDeleted(ClusterSession session) {
    Predicate<String> selected = topic == null ? name -> true : selection(topic);
    return session.request(Admin::listDeletedTopics).stream()
        .filter(one -> selected.test(one.name()))
        .filter(one -> topicId == null || one.topicId().toString().equals(topicId))
        .toList();
  }

  private List<DeletedTopicListing> requireDeleted(ClusterSession session) {
    String wanted = topicId == null ? named() : topicId;
    List<DeletedTopicListing> found = findDeleted(session);
    if (found.isEmpty() && !ifExists) {
      if (session.request(Admin::listTopics).stream()
          .anyMatch(one -> one.name().equals(wanted) || one.topicId().toString().equals(wanted))) {
        throw new ToolException(
            ExitCode.FAILED, "the topic '%s' exists, and is not deleted".formatted(wanted));
      }
      throw new ToolException(
          ExitCode.FAILED,
          "no deleted topic matches '%s'; it may have been purged. '%s' shows those that are left"
              .formatted(wanted, Launcher.commandLine("topics", "--list", "--deleted")));
    }
    return found;
  }

  /**
   * The topics to change. A name can be that of an internal topic, but an expression selects none.
   */
  private List<String> changed(ClusterSession session) {
    named();
    excludeInternal = true;
    return selected(session);
  }

  private void change(ClusterSession session, Consumer<String> change) {
    change(session, changed(session), change);
  }

  private void change(ClusterSession session, List<String> names, Consumer<String> change) {
    for (String name : names) {
      try {
        change.accept(name);
      } catch (UnknownTopicOrPartitionException e) {
        if (!ifExists) {
          throw unknown(session, name);
        }
      }
    }
  }

  private String named() {
    if (topic == null) {
      throw new ToolException(ExitCode.USAGE, "--topic is required");
    }
    return topic;
  }

  private ToolException unknown(ClusterSession session, String name) {
    String hint =
        deletedTopics(session).isDeleted(name)
            ? "; it was deleted, and --undelete or --purge applies to it"
            : session.suggestion(name);
    return new ToolException(ExitCode.FAILED, "there is no topic '%s'%s".formatted(name, hint));
  }
}
