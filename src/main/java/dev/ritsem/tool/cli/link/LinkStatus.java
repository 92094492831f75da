package dev.ritsem.tool.cli.link;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.LinkDescription.MirrorPartition;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.cli.output.TextTable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The state of a link, as commands print it. */
final class LinkStatus {
  private static final String UNKNOWN = "unknown";
  private static final int PARTITIONS_NAMED_MAX = 5;

  private LinkStatus() {}

  static LinkDescription require(ClusterSession cluster, String name) {
    return find(cluster, name)
        .orElseThrow(() ->
            new ToolException(ExitCode.FAILED, "this cluster has no link '%s'".formatted(name)));
  }

  static Optional<LinkDescription> find(ClusterSession cluster, String name) {
    return cluster.request(Admin::describeLinks).stream()
        .filter(one -> one.link().name().equals(name))
        .findFirst();
  }

  static void print(ClusterSession cluster, LinkDescription link, PrintWriter out) {
    out.printf("Link %s from %s is %s.%n", link.link().name(), link.link().source(), state(link));
    if (link.state() == LinkDescription.State.FOLLOWING) {
      out.println(
          link.offsetsAge()
              .map(age -> "The group offsets are %s s old.".formatted(seconds(age)))
              .orElse(
                  "The age of the group offsets is not known yet. They are copied after their records."));
    }
    TextTable table =
        new TextTable(List.of("TOPIC", "PARTITIONS", "LAG-RECORDS", "LAG-SECONDS", "STOPPED"));
    grouped(link.partitions(), one -> one.partition().topic())
        .forEach((topic, partitions) ->
            table.add(
                List.of(
                    topic,
                    partitions.size(),
                    MirrorPartition.lagRecordsOf(partitions).map(String::valueOf).orElse(UNKNOWN),
                    MirrorPartition.lagTimeOf(partitions).map(LinkStatus::seconds).orElse(UNKNOWN),
                    partitions.stream().filter(MirrorPartition::isStopped).count())));
    if (!table.isEmpty()) {
      out.println();
      table.print(out);
    }
    List<String> problems = problems(cluster, link);
    if (!problems.isEmpty()) {
      out.println();
      problems.forEach(out::println);
    }
    out.flush();
  }

  private static List<String> problems(ClusterSession cluster, LinkDescription link) {
    List<String> lines = new ArrayList<>(link.problems());
    grouped(
            link.partitions().stream().filter(one -> one.problem().isPresent()).toList(),
            one -> (one.isStopped() ? "stopped: " : "") + one.problem().orElseThrow())
        .forEach(
            (problem, partitions) -> lines.add("%s: %s.".formatted(names(partitions), problem)));
    if (link.partitions().stream().anyMatch(MirrorPartition::isStopped)) {
      lines.add(
          "A stopped partition keeps its records. To copy its topic again from the beginning, see '%s'."
              .formatted(cluster.commandLine("link", "resync", link.link().name())));
    }
    link.partitions().stream()
        .filter(one -> one.missedRecords() > 0)
        .forEach(one ->
            lines.add(
                "%s: the source has deleted %s before they were copied."
                    .formatted(one.partition(), Plural.of(one.missedRecords(), "offset"))));
    return lines;
  }

  private static Map<String, List<MirrorPartition>> grouped(
      List<MirrorPartition> partitions, Function<MirrorPartition, String> key) {
    return partitions.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }

  private static String names(List<MirrorPartition> partitions) {
    String first =
        partitions.stream()
            .limit(PARTITIONS_NAMED_MAX)
            .map(one -> one.partition().toString())
            .collect(Collectors.joining(", "));
    return partitions.size() > PARTITIONS_NAMED_MAX
        ? "%s and %s more".formatted(first, partitions.size() - PARTITIONS_NAMED_MAX)
        : first;
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1000.0);
  }

  private static String state(LinkDescription link) {
    return link.state().name().toLowerCase(Locale.ROOT);
  }

  static JsonObject json(LinkDescription link) {
    return new JsonObject()
        .with("link", link.link().name())
        .with("source", link.link().source())
        .with("topics", link.link().topics())
        .with("groups", link.link().groups())
        .with("prefix", link.link().prefix())
        .with("access", link.link().copiesAccess())
        .with("state", state(link))
        .with("offsetsAgeMs", link.offsetsAge().map(Duration::toMillis).orElse(null))
        .with("problems", link.problems())
        .with("partitions", link.partitions().stream().map(LinkStatus::json).toList());
  }

  private static JsonObject json(MirrorPartition one) {
    return new JsonObject()
        .with("topic", one.partition().topic())
        .with("partition", one.partition().partition())
        .with("lagRecords", one.lagRecords().stream().boxed().findFirst().orElse(null))
        .with("lagMs", one.lagTime().map(Duration::toMillis).orElse(null))
        .with("missedRecords", one.missedRecords())
        .with("stopped", one.isStopped())
        .with("problem", one.problem().orElse(null));
  }
}
