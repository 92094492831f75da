package dev.ritsem.tool.cli.group;

import dev.ritsem.base.ShellWords;
import dev.ritsem.client.admin.OffsetChange;
import dev.ritsem.client.admin.OffsetTarget;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * {@code groups --reset-offsets}: finds the new offsets, shows them, and commits them unless it is
 * a dry run.
 */
final class OffsetResetting {
  private record NewOffset(String group, TopicPartition partition, long offset) {}

  private static final Columns<NewOffset> COLUMNS =
      new Columns<NewOffset>()
          .with("GROUP", "group", NewOffset::group)
          .with("TOPIC", "topic", one -> one.partition().topic())
          .with("PARTITION", "partition", one -> one.partition().partition())
          .with("NEW-OFFSET", "newOffset", NewOffset::offset);

  private final ClusterSession session;
  private final GroupScope scope;
  private final OutputOption output;
  private final PrintWriter out;
  private final PrintWriter err;

  OffsetResetting(
      ClusterSession session,
      GroupScope scope,
      OutputOption output,
      PrintWriter out,
      PrintWriter err) {
    this.session = session;
    this.scope = scope;
    this.output = output;
    this.out = out;
    this.err = err;
  }

  /** Resets each group; a group with members is skipped. */
  int run(@Nullable OffsetReset to, @Nullable ResetEffect effect, boolean export) {
    if (to == null) {
      throw new ToolException(
          ExitCode.USAGE,
          "--reset-offsets requires one of --to-earliest, --to-latest, --to-current, "
              + "--to-offset, --shift-by, --to-datetime, --by-duration and --from-file");
    }
    Map<String, Map<TopicPartition, Long>> file =
        to.file() == null
            ? Map.of()
            : OffsetFile.read(to.file(), scope.isOfMany() ? "" : scope.onlyGroup());
    Map<String, Map<TopicPartition, Long>> offsetsByGroup = new TreeMap<>();
    boolean refused = false;
    for (String group : scope.groups(session)) {
      if (!isInactive(group)) {
        refused = true;
        continue;
      }
      Map<TopicPartition, Long> planned =
          to.file() == null
              ? planned(to, group)
              : planned(group, file.getOrDefault(group, Map.of()));
      if (effect != null && effect.executes() && !planned.isEmpty()) {
        set(group, planned);
      }
      offsetsByGroup.put(group, planned);
    }
    if (export) {
      export(offsetsByGroup);
    } else {
      if (effect == null || effect.isDryRun()) {
        err.println("This is a dry run. Add --execute to apply these offsets.");
      }
      show(offsetsByGroup);
    }
    return refused ? ExitCode.FAILED : ExitCode.OK;
  }

  private Map<TopicPartition, Long> planned(OffsetReset to, String group) {
    Map<TopicPartition, OffsetAndMetadata> committed =
        session.request(admin -> admin.listConsumerGroupOffsets(group));
    Collection<TopicPartition> partitions = scope.partitions(session, committed.keySet());
    OffsetTarget target = to.target(partitions);
    if (target instanceof OffsetTarget.Current && !scope.namesTopics()) {
      // As in Kafka: a partition without a committed offset has no current offset to save.
      partitions = partitions.stream().filter(committed::containsKey).toList();
    }
    long uncommitted = partitions.stream().filter(one -> !committed.containsKey(one)).count();
    if (target instanceof OffsetTarget.Current && uncommitted > 0) {
      err.printf(
          "Warning: %s has no committed offset in %s. --to-current uses their log end, so applying these offsets skips all of their records. With --all-topics, it covers only committed offsets.%n",
          group, Plural.of(uncommitted, "partition"));
    }
    for (TopicPartition partition : partitions) {
      if (target instanceof OffsetTarget.Shift && !committed.containsKey(partition)) {
        throw new ToolException(
            ExitCode.FAILED,
            "cannot shift the offset of %s: the group has no committed offset"
                .formatted(partition));
      }
    }
    return planned(group, partitions, target);
  }

  private Map<TopicPartition, Long> planned(String group, Map<TopicPartition, Long> ofFile) {
    return planned(group, ofFile.keySet(), new OffsetTarget.Exactly(ofFile));
  }

  private Map<TopicPartition, Long> planned(
      String group, Collection<TopicPartition> partitions, OffsetTarget target) {
    GroupScope.requireTopics(session, partitions);
    Map<TopicPartition, Long> offsets = PartitionOrder.newMap();
    for (OffsetChange change :
        session.request(admin -> admin.planOffsetReset(group, partitions, target))) {
      if (change.wanted() != change.to()) {
        err.printf(
            "offset %s of %s is %s; using %s%n",
            change.wanted(),
            change.partition(),
            change.wanted() < change.to()
                ? "below the log start offset"
                : "above the log end offset",
            change.to());
      }
      offsets.put(change.partition(), change.to());
    }
    return offsets;
  }

  /** Members do not read changed offsets, so the group must not have any. */
  private boolean isInactive(String group) {
    var found = session.request(admin -> GroupLookup.describe(admin, List.of(group))).get(group);
    if (found == null) {
      err.printf("Note: group '%s' does not exist. Setting its offsets creates it.%n", group);
      return true;
    }
    GroupState now = found.groupState();
    if (now == GroupState.EMPTY || now == GroupState.DEAD) {
      return true;
    }
    err.printf(
        "Error: Assignments can only be reset if the group '%s' is inactive, but the "
            + "current state is %s. Stop its members (ritsem groups --describe %s --members "
            + "shows them), or wait until their sessions expire.%n",
        group, now, ShellWords.option("--group", group));
    return false;
  }

  private void set(String group, Map<TopicPartition, Long> planned) {
    Map<TopicPartition, OffsetAndMetadata> changes = new HashMap<>();
    planned.forEach((partition, offset) -> changes.put(partition, new OffsetAndMetadata(offset)));
    session.request(admin -> admin.alterConsumerGroupOffsets(group, changes));
  }

  private void export(Map<String, Map<TopicPartition, Long>> offsetsByGroup) {
    offsetsByGroup.forEach((group, planned) ->
        planned.forEach((partition, offset) ->
            out.println(OffsetFile.line(group, scope.isOfMany(), partition, offset))));
  }

  private void show(Map<String, Map<TopicPartition, Long>> offsetsByGroup) {
    List<NewOffset> lines = new ArrayList<>();
    offsetsByGroup.forEach((group, planned) ->
        planned.forEach((partition, offset) -> lines.add(new NewOffset(group, partition, offset))));
    COLUMNS.print(lines, output, out);
  }
}
