package dev.ritsem.tool.cli.connect;

import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connect.MirrorProgress.Reading;
import dev.ritsem.tool.cli.connection.BootstrapCheck;
import dev.ritsem.tool.cli.connection.ClientSettingsFile;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.cli.output.ToolLog;
import dev.ritsem.tool.connect.ClientLogin;
import dev.ritsem.tool.connect.ConnectDirectory;
import dev.ritsem.tool.connect.MirrorSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies topics from another cluster while both are used. */
@Command(
    name = "mirror",
    description = {
      "Mirror topics from another Kafka cluster with MirrorMaker 2, for a live migration.",
      "Topics keep their names and configs, group offsets are translated, and nothing is written to",
      "the source cluster. The command runs until you stop it and resumes where it left off."
    },
    footer = {
      "",
      "Examples:",
      "  ritsem mirror --from kafka-1:9092",
      "  ritsem mirror --from kafka-1:9092 --topics 'orders.*' --topics customers",
      "  ritsem mirror --from kafka-1:9093 --from-config old-cluster.properties",
      "",
      "See docs/guides/migrate/mirror.md for how to switch clients over."
    })
public final class MirrorCommand extends RitsemCommand {
  private static final String MAIN_CLASS = "org.apache.kafka.connect.mirror.MirrorMaker";
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** The interval of the lines that stay on the screen while records are behind. */
  private static final Duration PRINT_INTERVAL = Duration.ofMinutes(1);

  /** Settings with which copies have other names than their topics. */
  private static final Pattern RENAMING = Pattern.compile("replication\\.policy|transforms");

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private DirectoryOption directory = new DirectoryOption();
  @Mixin private RepositoryOption repository = new RepositoryOption();

  @Option(
      names = "--from",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Comma-separated bootstrap servers of the source cluster.")
  private String from = "";

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description = "A client properties file for the source cluster.")
  private @Nullable Path fromConfig;

  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      description =
          "A regular expression for the topics to mirror (default: all). May be repeated.")
  private List<String> topics = List.of(".*");

  @Option(
      names = "--groups",
      paramLabel = "PATTERN",
      description =
          "A regular expression for the groups whose offsets are mirrored (default: all).")
  private List<String> groups = List.of(".*");

  @Option(
      names = "--tasks",
      paramLabel = "N",
      description = "Number of consumers that read the source cluster (default: 4).")
  private int tasks = 4;

  @Option(
      names = {"-s", "--set"},
      paramLabel = "KEY=VALUE",
      description = "A MirrorMaker setting, such as sync.topic.acls.enabled=false.")
  private Map<String, String> assignments = new HashMap<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ConnectDirectory place = directory.directory();
    repository.prepare(place, err());
    // The settings have passwords.
    PrivateFiles.closeToOthers(place.root());
    ToolLog.reduce();
    BootstrapCheck.run(connection);
    Map<String, String> target = connection.adminProperties();
    Map<String, String> source = ClientSettingsFile.read(fromConfig);
    source.put("bootstrap.servers", from);
    Map<String, String> settings =
        MirrorSettings.of(
            ClientLogin.of(source),
            ClientLogin.of(target),
            topics,
            groups,
            tasks,
            ClusterSize.of(connection));
    settings.putAll(assignments);
    KafkaProgram program = new KafkaProgram(place, "mirror", MAIN_CLASS, "");
    program.claim();
    try (MirrorProgress progress = new MirrorProgress(source, target, topics)) {
      if (assignments.keySet().stream().noneMatch(RENAMING.asPredicate())) {
        requireNone(progress.deletedCopies());
      }
      out().printf("Copying from %s. Log: %s%n", from, program.log());
      out().flush();
      KeptProgram mirror = new KeptProgram(program, settings, out());
      if (mirror.ends(INTERVAL)) {
        throw new ToolException(
            ExitCode.FAILED, "MirrorMaker could not start:%n%s".formatted(program.lastWords()));
      }
      report(mirror, progress);
    }
    return ExitCode.OK;
  }

  private static void requireNone(List<String> deletedCopies) {
    if (!deletedCopies.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED,
          ("the copies of %s were deleted, and MirrorMaker would skip the records that it "
                  + "already copied. To start over, delete all mirrored topics and %s")
              .formatted(String.join(", ", deletedCopies), MirrorSettings.OFFSETS_TOPIC));
    }
  }

  private void report(KeptProgram mirror, MirrorProgress progress)
      throws IOException, InterruptedException {
    StatusLine line = new StatusLine(err());
    Reading last = new Reading(0, 0);
    Instant printed = Instant.EPOCH;
    do {
      Reading reading = progress.read();
      String text =
          reading.behind() == 0
              ? "%s mirrored; no lag".formatted(Plural.of(reading.topics(), "topic"))
              : "%s, %s behind"
                  .formatted(
                      Plural.of(reading.topics(), "topic"), Plural.of(reading.behind(), "record"));
      boolean done = reading.behind() == 0 && !reading.equals(last);
      if (done || (reading.behind() > 0 && printed.plus(PRINT_INTERVAL).isBefore(Instant.now()))) {
        line.print(text);
        printed = Instant.now();
      } else {
        line.show(text);
      }
      last = reading;
    } while (mirror.watch(INTERVAL));
  }
}
