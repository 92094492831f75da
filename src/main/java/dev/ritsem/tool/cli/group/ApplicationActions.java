package dev.ritsem.tool.cli.group;

import dev.ritsem.client.internal.diagnostics.ApplicationGroup;
import dev.ritsem.client.internal.diagnostics.ApplicationGroup.Progress;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;

/** {@code groups --watermarks} and {@code --reset-application}, for stateful applications. */
record ApplicationActions(
    ClusterSession session, String group, OutputOption output, PrintWriter out, PrintWriter err) {
  private record Input(TopicPartition partition, Progress progress) {}

  /** Shows the event time of each source partition as of its last commit. */
  int watermarks() {
    Map<TopicPartition, OffsetAndMetadata> offsets = offsets();
    Set<Integer> repartitioning =
        offsets.entrySet().stream()
            .filter(one -> ApplicationGroup.isRepartition(group, one.getKey().topic()))
            .flatMap(one -> Progress.of(one.getValue().metadata()).stream())
            .map(Progress::graph)
            .collect(Collectors.toSet());
    List<Input> sources =
        offsets.entrySet().stream()
            .filter(one -> !ApplicationGroup.isRepartition(group, one.getKey().topic()))
            .flatMap(one ->
                Progress.of(one.getValue().metadata()).stream()
                    .map(progress -> new Input(one.getKey(), progress)))
            .sorted(Comparator.comparing(Input::partition, PartitionOrder.BY_NAME))
            .toList();
    if (sources.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          "group '%s' has no watermarks: only a stateful application commits them"
              .formatted(group));
    }
    new Columns<Input>()
        .with("TOPIC", "topic", one -> one.partition().topic())
        .with("PARTITION", "partition", one -> one.partition().partition())
        .with("WATERMARK", "watermark", one -> timeOf(one.progress().progressMs()))
        .with(
            "HOLDS-BACK",
            "holdsBack",
            one -> holdsBack(one, sources, repartitioning.contains(one.progress().graph())))
        .print(sources, output, out);
    return ExitCode.OK;
  }

  private static String timeOf(long progressMs) {
    return progressMs < 0 ? "none" : Instant.ofEpochMilli(progressMs).toString();
  }

  /**
   * Whether an input is the slowest of its graph, and another one is ahead. Tasks wait for each
   * other only if they repartition.
   */
  private static boolean holdsBack(Input input, List<Input> all, boolean repartitions) {
    LongSummaryStatistics graph =
        all.stream()
            .filter(other ->
                repartitions || other.partition().partition() == input.partition().partition())
            .map(Input::progress)
            .filter(other -> other.graph() == input.progress().graph())
            .mapToLong(Progress::progressMs)
            .summaryStatistics();
    return input.progress().progressMs() == graph.getMin() && graph.getMin() < graph.getMax();
  }

  /**
   * Deletes the changelog, the other internal topics, and then the group. An application refuses to
   * start in between, and the command can be repeated.
   */
  int reset(boolean execute) {
    var found = session.request(admin -> GroupLookup.describe(admin, List.of(group))).get(group);
    if (found != null && found.groupState() != GroupState.EMPTY) {
      throw new ToolException(
          ExitCode.FAILED,
          "group '%s' has members. Stop all instances, or wait until their sessions expire"
              .formatted(group));
    }
    List<String> existing =
        session.request(admin -> admin.listTopics()).stream()
            .map(TopicListing::name)
            .sorted()
            .toList();
    List<String> topics = internalTopics().stream().filter(existing::contains).toList();
    if (found == null && topics.isEmpty()) {
      throw new ToolException(ExitCode.FAILED, "there is no application '%s'".formatted(group));
    }
    if (execute) {
      topics.forEach(topic -> session.request(admin -> admin.deleteTopic(topic)));
      if (found != null) {
        session.request(admin -> admin.deleteConsumerGroup(group));
      }
    } else {
      err.println("This is a dry run. Add --execute to delete the state and the offsets.");
    }
    output.report(
        "%s the offsets of '%s' and the topics %s. The next start reads all input again, and repeats its output."
            .formatted(execute ? "Deleted" : "Would delete", group, topics),
        new JsonObject().with("group", group).with("topics", topics).with("executed", execute));
    List<String> unclaimed =
        existing.stream()
            .filter(
                topic -> ApplicationGroup.isRepartition(group, topic) && !topics.contains(topic))
            .toList();
    if (!unclaimed.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          "the reset may be incomplete: the group has no offsets of %s, which may belong to another application. Delete those of '%s' before you start it"
              .formatted(unclaimed, group));
    }
    return ExitCode.OK;
  }

  /** By its offsets, because the name of another application may begin with that of this one. */
  private List<String> internalTopics() {
    Set<String> own =
        new LinkedHashSet<>(
            List.of(ApplicationGroup.changelog(group), ApplicationGroup.queries(group)));
    offsets()
        .forEach((input, offset) -> {
          if (ApplicationGroup.isRepartition(group, input.topic())
              && Progress.of(offset.metadata()).isPresent()) {
            own.add(input.topic());
          }
        });
    return List.copyOf(own);
  }

  private Map<TopicPartition, OffsetAndMetadata> offsets() {
    return session.request(admin -> admin.listConsumerGroupOffsets(group));
  }
}
