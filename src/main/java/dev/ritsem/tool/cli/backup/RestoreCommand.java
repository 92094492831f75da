package dev.ritsem.tool.cli.backup;

import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.backup.restore.ClusterRestore;
import dev.ritsem.broker.backup.restore.RestoreOptions;
import dev.ritsem.broker.backup.restore.RestorePlan;
import dev.ritsem.broker.backup.restore.RestorePlan.PlannedTopic;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.client.internal.diagnostics.Quantities;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.cli.output.Progress;
import dev.ritsem.tool.cli.output.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Restores a cluster, or some of its topics, from a backup. */
@Command(
    name = "restore",
    description = {
      "Restore a whole cluster into an empty one, or single topics into a running one, with equal offsets.",
      "Without --yes it only shows the plan. To resume an interrupted restore, run it again."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem restore --from s3://bucket/prod --at 2027-01-09T14:29Z",
      "  ritsem restore --from s3://bucket/prod --at 2027-01-09T14:29Z --set retention.ms=-1 --yes",
      "  ritsem restore --from s3://bucket/prod --topic orders --as orders-1429 --yes",
      "",
      "See docs/guides/operate/backup-and-restore.md."
    })
public final class RestoreCommand extends RitsemCommand {
  @Mixin private PointOptions point = new PointOptions();

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Restore only this topic, with its group offsets. Can be repeated.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "Give a single topic another name. It then gets no group offsets.")
  private @Nullable String newName;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "Change a config of every restored topic; an empty value removes it. Can be repeated.")
  private Map<String, String> configs = new LinkedHashMap<>();

  @Option(
      names = "--allow-expiry",
      description = "Restore even if the oldest records will expire within an hour.")
  private boolean allowsExpiry;

  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "For every topic (default: its own, or the number of brokers if that is lower).")
  private @Nullable Integer replicationFactor;

  @Option(
      names = "--skip",
      paramLabel = "PART",
      split = ",",
      description =
          "Leave out groups (their offsets), access (ACLs, users, quotas) or configs (of brokers and groups).")
  private List<RestoreOptions.Part> skipped = new ArrayList<>();

  @Option(
      names = {"-y", "--yes"},
      description = "Restore. Without it, the command only shows the plan.")
  private boolean agreed;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOption output = new OutputOption();

  @Override
  public Integer call() {
    RestoreOptions options = options();
    BackupThreads threads = BackupThreads.ofProcess();
    try (ClusterSession session = ClusterSession.openForDiagnostics(connection)) {
      return point.use(
          threads,
          options.topics(),
          err(),
          content -> {
            RestorePlan plan = RestorePlan.of(content, options, session.cluster(), threads);
            show(plan, threads.nowMs());
            requireConsent(plan);
            restore(plan, new ClusterRestore(plan, session.cluster(), threads, session::notice));
            if (!output.isTable()) {
              output.print(
                  PointOptions.json(content.point())
                      .with(
                          "topics",
                          plan.topics().stream().map(topic -> topic.restored().name()).toList())
                      .with("bytes", plan.sizeInBytes())
                      .with("result", "restored"));
            }
            return ExitCode.OK;
          });
    }
  }

  private RestoreOptions options() {
    if (newName != null && topics.size() != 1) {
      throw new ToolException(ExitCode.USAGE, "--as needs exactly one --topic");
    }
    if (replicationFactor != null && replicationFactor < 1) {
      throw new ToolException(ExitCode.USAGE, "--replication-factor must be at least 1");
    }
    configs.forEach(RestoreCommand::check);
    return new RestoreOptions(
        Set.copyOf(topics),
        newName,
        configs,
        Objects.requireNonNullElse(replicationFactor, 0),
        Set.copyOf(skipped));
  }

  private static void check(String name, String value) {
    TopicSetting<?> setting = TopicSettings.find(name);
    if (setting == null) {
      throw new ToolException(
          ExitCode.USAGE, "--set %s: there is no such topic config".formatted(name));
    }
    if (!value.isEmpty()) {
      var _ = TopicSettings.own(setting, Map.of(name, value));
    }
  }

  private void show(RestorePlan plan, long nowMs) {
    PrintWriter out = output.isTable() ? out() : err();
    PointOptions.describe(plan.content().point(), nowMs, out);
    out.println();
    TextTable table = new TextTable(List.of("TOPIC", "PARTITIONS", "REPLICAS", "SIZE", "NOTE"));
    for (PlannedTopic topic : plan.topics()) {
      table.add(
          List.of(
              topic.restored().name(),
              topic.restored().partitions(),
              topic.restored().replicationFactor(),
              Quantities.bytes(topic.sizeInBytes()),
              note(topic)));
    }
    table.print(out);
    ClusterSnapshot rest = plan.rest();
    List<String> others =
        Stream.of(
                counted("the offsets of ", rest.groups().size(), "group"),
                counted("", rest.access().acls().size(), "ACL"),
                counted(
                    "",
                    rest.access().credentials().stream().map(ScramRecord::user).distinct().count(),
                    "user"),
                counted("", rest.access().quotas().size(), "quota"),
                counted("", rest.clusterConfigs().size(), "broker default"),
                counted("the configs of ", rest.groupConfigs().size(), "group"))
            .flatMap(Optional::stream)
            .toList();
    if (!others.isEmpty()) {
      out.printf("%nAlso restored: %s.%n", String.join("; ", others));
    }
    if (!rest.access().hiddenUsers().isEmpty()) {
      out.println(
          "The source did not reveal the passwords of these users, so set them again: "
              + String.join(", ", rest.access().hiddenUsers()));
    }
    if (plan.resumes()) {
      out.println("This resumes an interrupted restore.");
    }
    out.flush();
  }

  private static Optional<String> counted(String beginning, long count, String noun) {
    return Optional.of(beginning + Plural.of(count, noun)).filter(text -> count > 0);
  }

  private static String note(PlannedTopic topic) {
    return Stream.of(
            topic.restored().name().equals(topic.saved().name())
                ? ""
                : "from " + topic.saved().name(),
            topic.expiresBy().isEmpty() ? "" : "records expire by " + topic.expiresBy())
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private void requireConsent(RestorePlan plan) {
    List<String> expiring =
        plan.topics().stream()
            .map(PlannedTopic::expiresBy)
            .filter(config -> !config.isEmpty())
            .distinct()
            .toList();
    if (!expiring.isEmpty() && !allowsExpiry) {
      throw new ToolException(
          ExitCode.FAILED,
          "nothing was changed, because restored records would expire within an hour. Keep them with %s, or add --allow-expiry"
              .formatted(
                  expiring.stream()
                      .map(config -> "--set " + config + "=-1")
                      .collect(Collectors.joining(" "))));
    }
    if (!agreed) {
      throw new ToolException(
          ExitCode.FAILED,
          "nothing was changed. To restore this point, add --at %s --yes"
              .formatted(plan.content().point().time()));
    }
  }

  private void restore(RestorePlan plan, ClusterRestore restore) {
    PrintWriter err = err();
    err.printf(
        "Restoring. If this is interrupted, run it again with --at %s%n",
        plan.content().point().time());
    try (Progress progress = Progress.of(err, "Restoring", plan.sizeInBytes())) {
      restore.run(bytes -> progress.add(0, bytes));
      progress.finish(
          "Restored %s with %s"
              .formatted(
                  Plural.of(plan.topics().size(), "topic"), Quantities.bytes(plan.sizeInBytes())));
    } catch (BackupException e) {
      err.println(
          "The restore is incomplete. Its topics stay read-only until it is resumed; to restore another point, delete them.");
      throw e;
    }
  }
}
