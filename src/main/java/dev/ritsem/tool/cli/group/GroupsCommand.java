package dev.ritsem.tool.cli.group;

import dev.ritsem.base.ShellWords;
import dev.ritsem.client.admin.PartitionsRejectedException;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.TextTable;
import dev.ritsem.tool.cli.topic.PartialResponses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists, describes and deletes consumer groups, and moves their offsets; Kafka's option names. */
@Command(
    name = "groups",
    description =
        "List, describe and delete consumer groups, reset their offsets and remove members.",
    footer = {
      "",
      "Offsets can be reset only while a group is inactive. Without --execute, a reset is a dry run.",
      "",
      "Examples:",
      "  ritsem groups --list --state",
      "  ritsem groups --describe --group billing",
      "  ritsem groups --describe --all-groups --members --verbose",
      "  ritsem groups --reset-offsets --group billing --topic rides --to-earliest --dry-run",
      "  ritsem groups --reset-offsets --group billing --topic rides:0,2 --shift-by -10 --execute",
      "  ritsem groups --reset-offsets --group billing --all-topics --to-current --export > FILE",
      "  ritsem groups --reset-offsets --group billing --from-file FILE --execute",
      "  ritsem groups --delete-offsets --group billing --topic rides",
      "  ritsem groups --delete --group billing",
      "  ritsem groups --watermarks --group shop",
      "  ritsem groups --reset-application --group shop --execute",
      "  ritsem groups --remove-member ID --group billing",
      "",
      "Exit codes: 0 success; 1 failed for at least one group, or a node did not respond; 2 invalid",
      "usage; 5 no broker responded."
    })
public final class GroupsCommand extends RitsemCommand {
  @ArgGroup(multiplicity = "1", exclusive = true)
  private Action action = new Action();

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  @Mixin private GroupScope scope = new GroupScope();

  @Option(
      names = "--state",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "STATE,STATE",
      description =
          "With --list: show states, or filter by the given states. With --describe: show the state.")
  private @Nullable String state;

  @Option(
      names = "--type",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "TYPE,TYPE",
      description =
          "With --list: show types, or filter by the given types (classic, consumer, share, streams).")
  private @Nullable String type;

  @Option(names = "--members", description = "With --describe: show the members.")
  private boolean members;

  @Option(names = "--offsets", description = "With --describe: show the offsets (default).")
  private boolean offsets;

  @ArgGroup(multiplicity = "0..1", exclusive = true)
  private @Nullable OffsetReset reset;

  @ArgGroup(multiplicity = "0..1", exclusive = true)
  private @Nullable ResetEffect effect;

  @Option(names = "--export", description = "Print the new offsets as CSV for --from-file.")
  private boolean export;

  static final class Action {
    @Option(names = "--list", description = "List the groups.")
    private boolean list;

    @Option(
        names = "--describe",
        description = "Show offsets and lag, members or state. --verbose adds columns.")
    private boolean describe;

    @Option(names = "--reset-offsets", description = "Reset committed offsets.")
    private boolean resetOffsets;

    @Option(
        names = "--watermarks",
        description =
            "Show the event time of a stateful application's inputs, and which hold it back.")
    private boolean watermarks;

    @Option(
        names = "--reset-application",
        description = "Delete the state and the offsets of a stopped stateful application.")
    private boolean resetApplication;

    @Option(
        names = "--delete-offsets",
        description = "Delete a group's offsets for the given topics.")
    private boolean deleteOffsets;

    @Option(names = "--delete", description = "Delete groups and their offsets.")
    private boolean delete;

    @Option(
        names = "--remove-member",
        paramLabel = "ID",
        description =
            "Remove a member that terminated without leaving the group. --members shows member IDs.")
    private @Nullable String removedMember;
  }

  @Override
  public Integer call() {
    if (export && !output.isTable()) {
      throw new ToolException(
          ExitCode.USAGE, "--export prints CSV and cannot be combined with --output");
    }
    checkOptions();
    try (ClusterSession session = ClusterSession.open(connection)) {
      if (action.list) {
        return list(session);
      }
      if (action.describe) {
        return describe(session);
      }
      if (action.resetOffsets) {
        return new OffsetResetting(session, scope, output, out(), err()).run(reset, effect, export);
      }
      if (action.watermarks || action.resetApplication) {
        var application = new ApplicationActions(session, scope.onlyGroup(), output, out(), err());
        return action.watermarks
            ? application.watermarks()
            : application.reset(effect != null && effect.executes());
      }
      if (action.deleteOffsets) {
        return deleteOffsets(session);
      }
      if (action.removedMember != null) {
        return removeMember(session, action.removedMember);
      }
      return action.delete ? delete(session) : ExitCode.USAGE;
    }
  }

  /** Refuses options that a user would trust to limit a deletion. */
  private void checkOptions() {
    if (!action.resetOffsets
        && (reset != null
            || export
            || (effect != null && effect.isDryRun() && !action.resetApplication))) {
      throw new ToolException(
          ExitCode.USAGE, "--dry-run, --export and reset targets require --reset-offsets");
    }
    if (action.resetApplication && scope.namesTopics()) {
      throw new ToolException(ExitCode.USAGE, "--reset-application applies to all topics");
    }
    if (action.delete && scope.namesTopics()) {
      throw new ToolException(
          ExitCode.USAGE,
          "--delete deletes the offsets of all topics; for individual topics, use --delete-offsets");
    }
  }

  private int list(ClusterSession session) {
    PartialResponses responses = new PartialResponses(session, err());
    List<GroupListing> found = GroupScope.list(session, responses, states(), types());
    if (!output.isTable()) {
      output.print(
          found.stream()
              .map(group ->
                  new JsonObject()
                      .with("group", group.groupId())
                      .with("type", group.type())
                      .with("state", group.groupState())
                      .with("protocol", group.protocol()))
              .toList());
    } else if (state == null && type == null) {
      found.forEach(group -> out().println(group.groupId()));
    } else {
      table(found).print(out());
    }
    return responses.exitCode();
  }

  private TextTable table(List<GroupListing> found) {
    List<String> header = new ArrayList<>(List.of("GROUP"));
    if (type != null) {
      header.add("TYPE");
    }
    if (state != null) {
      header.add("STATE");
    }
    TextTable table = new TextTable(header);
    for (GroupListing group : found) {
      List<String> line = new ArrayList<>(List.of(group.groupId()));
      if (type != null) {
        line.add(group.type().map(GroupType::toString).orElse("-"));
      }
      if (state != null) {
        line.add(group.groupState().map(GroupState::toString).orElse("-"));
      }
      table.add(line);
    }
    return table;
  }

  private Set<GroupState> states() {
    Set<GroupState> states =
        parts(state).map(GroupState::parse).collect(Collectors.toUnmodifiableSet());
    if (states.contains(GroupState.UNKNOWN)) {
      throw new ToolException(
          ExitCode.USAGE,
          "unknown state in '%s'; valid states are %s"
              .formatted(state, known(GroupState.values())));
    }
    return states;
  }

  private Set<GroupType> types() {
    Set<GroupType> types =
        parts(type).map(GroupType::parse).collect(Collectors.toUnmodifiableSet());
    if (types.contains(GroupType.UNKNOWN)) {
      throw new ToolException(
          ExitCode.USAGE,
          "unknown type in '%s'; valid types are %s".formatted(type, known(GroupType.values())));
    }
    return types;
  }

  private static Stream<String> parts(@Nullable String list) {
    return list == null || list.isBlank()
        ? Stream.of()
        : Stream.of(list.split(",", -1)).map(String::trim);
  }

  private static String known(Object[] values) {
    return Stream.of(values)
        .map(Object::toString)
        .filter(name -> !name.equals("Unknown"))
        .collect(Collectors.joining(", "));
  }

  private int describe(ClusterSession session) {
    GroupReport.View view = view();
    PartialResponses responses = new PartialResponses(session, err());
    SortedMap<String, Optional<GroupReport>> found =
        GroupReport.of(
            session,
            responses,
            scope.parts(session, responses),
            !output.isTable() || view == GroupReport.View.OFFSETS);
    List<GroupReport> reports = found.values().stream().flatMap(Optional::stream).toList();
    if (!output.isTable()) {
      output.print(reports.stream().map(GroupReport::json).toList());
    } else {
      for (GroupReport report : reports) {
        tellState(report);
        report.print(view, verbose(), out());
        if (reports.size() > 1) {
          out().println();
        }
      }
    }
    found.values().removeIf(Optional::isPresent);
    if (!found.isEmpty()) {
      tellMissing(session, responses, found.keySet());
    }
    return found.isEmpty() ? responses.exitCode() : ExitCode.FAILED;
  }

  private GroupReport.View view() {
    if (Stream.of(members, offsets, state != null).filter(chosen -> chosen).count() > 1) {
      throw new ToolException(
          ExitCode.USAGE, "--describe accepts only one of --offsets, --members and --state");
    }
    if (members) {
      return GroupReport.View.MEMBERS;
    }
    return state != null ? GroupReport.View.STATE : GroupReport.View.OFFSETS;
  }

  private void tellState(GroupReport report) {
    String group = report.group().groupId();
    switch (report.group().groupState()) {
      case EMPTY -> err().printf("Consumer group '%s' has no active members.%n", group);
      case PREPARING_REBALANCE, COMPLETING_REBALANCE, ASSIGNING, RECONCILING ->
          err().printf("Warning: Consumer group '%s' is rebalancing.%n", group);
      default -> {
        // A stable group needs no further line.
      }
    }
  }

  /** Share groups are in the list, so they do exist. */
  private void tellMissing(ClusterSession session, PartialResponses responses, Set<String> groups) {
    Map<String, GroupType> types = new HashMap<>();
    GroupScope.list(session, responses, Set.of(), Set.of())
        .forEach(group -> group.type().ifPresent(type -> types.put(group.groupId(), type)));
    for (String group : groups) {
      if (types.get(group) == GroupType.SHARE) {
        err().printf("Error: '%s' is a share group; describe it with kafka-share-groups.%n", group);
      } else {
        tellMissing(group);
      }
    }
  }

  private void tellMissing(String group) {
    err().printf("Error: Consumer group '%s' does not exist.%n", group);
  }

  private int deleteOffsets(ClusterSession session) {
    String group = scope.onlyGroup();
    Set<TopicPartition> partitions = scope.namedPartitions(session);
    Map<TopicPartition, String> failures = new HashMap<>();
    try {
      session.request(admin -> admin.deleteConsumerGroupOffsets(group, partitions));
    } catch (PartitionsRejectedException e) {
      e.failures().forEach((partition, why) -> failures.put(partition, why.getMessage()));
    }
    new Columns<TopicPartition>()
        .with("TOPIC", "topic", TopicPartition::topic)
        .with("PARTITION", "partition", TopicPartition::partition)
        .with(
            "STATUS",
            "status",
            one -> failures.containsKey(one) ? "Error: " + failures.get(one) : "Successful")
        .print(partitions, output, out());
    if (!failures.isEmpty()) {
      err()
          .printf(
              "Offsets of subscribed topics cannot be deleted: stop the members of '%s' first.%n",
              group);
    }
    return failures.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private int removeMember(ClusterSession session, String member) {
    String group = scope.onlyGroup();
    session.request(admin -> admin.removeGroupMember(group, member));
    output.report(
        "Removed the member from group '%s'. If it is still running, it will rejoin."
            .formatted(group),
        new JsonObject().with("group", group).with("member", member).with("result", "removed"));
    return ExitCode.OK;
  }

  private int delete(ClusterSession session) {
    List<String> deleted = new ArrayList<>();
    boolean refused = false;
    for (String group : scope.groups(session)) {
      try {
        session.request(admin -> admin.deleteConsumerGroup(group));
        deleted.add(group);
      } catch (GroupNotEmptyException e) {
        refused = true;
        err()
            .printf(
                "Error: Group '%s' could not be deleted: it has members. Stop them (ritsem groups"
                    + " --describe %s --members shows them), or wait until their sessions expire.%n",
                group, ShellWords.option("--group", group));
      } catch (GroupIdNotFoundException e) {
        refused = true;
        tellMissing(group);
      }
    }
    if (!deleted.isEmpty()) {
      output.report(
          "Deletion of requested consumer groups (%s) was successful."
              .formatted(
                  deleted.stream().map(name -> "'" + name + "'").collect(Collectors.joining(", "))),
          new JsonObject().with("groups", deleted).with("result", "deleted"));
    }
    return refused ? ExitCode.FAILED : ExitCode.OK;
  }
}
