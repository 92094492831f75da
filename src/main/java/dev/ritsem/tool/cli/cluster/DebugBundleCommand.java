package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonOutput;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes one file with the state of a cluster and the logs of the nodes on this machine. */
@Command(
    name = "bundle",
    description = {
      "Write a zip file with the cluster state, all node settings and the logs of local nodes.",
      "The file contains no passwords or records."
    },
    footer = {"", "Example:", "  ritsem debug bundle --file problem.zip"})
public final class DebugBundleCommand extends DiagnosticCommand {
  /** The bytes taken from the end of each log. */
  private static final int LOG_BYTES_MAX = 5_000_000;

  private static final String LOGS = "logs/";
  private static final int DEPTH = 3;
  private static final Pattern SECRET =
      Pattern.compile("(?i)((?:password|secret)[\\w.]*\"?\\s*[=:]\\s*)(?:\"[^\"]*\"|\\S+)");

  @Option(names = "--file", description = "The file to write (default: ritsem-debug.zip).")
  private Path file = Path.of("ritsem-debug.zip");

  @Option(
      names = "--data",
      description = "The data directory of the local nodes (default: ./data).")
  private Path data = Path.of("data");

  /** What the bundle contains. */
  record Written(String file, List<String> entries) {}

  @Override
  protected int run(ClusterSession cluster) {
    return write((zip, entries) -> addCluster(zip, entries, cluster));
  }

  /** The logs are needed most when the nodes are down. */
  @Override
  int runWithoutCluster(ToolException reason) {
    var _ = write((zip, entries) -> add(zip, entries, "state.json", reason::toString));
    throw reason;
  }

  private static void addCluster(ZipOutputStream zip, List<String> entries, ClusterSession cluster)
      throws IOException {
    ClusterMonitor monitor = cluster.monitor();
    ClusterState state = cluster.state();
    add(zip, entries, "state.json", () -> state);
    awaited(zip, entries, "health.json", cluster, () -> monitor.health(state));
    awaited(zip, entries, "disks.json", cluster, () -> monitor.logDirectories(state));
    awaited(zip, entries, "groups.json", cluster, () -> monitor.groupLags(state));
    awaited(zip, entries, "checks.json", cluster, monitor::inspect);
    for (int node : state.brokers().keySet()) {
      awaited(zip, entries, "settings-" + node + ".json", cluster, () -> monitor.settings(node));
    }
  }

  /** Adds what is known of the cluster. */
  private interface ClusterParts {
    void addTo(ZipOutputStream zip, List<String> entries) throws IOException;
  }

  private int write(ClusterParts cluster) {
    List<String> entries = new ArrayList<>();
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      // First, so that the file has them whatever fails later.
      for (Path log : logs()) {
        write(zip, entries, LOGS + data.relativize(log), withoutSecrets(end(log)));
      }
      cluster.addTo(zip, entries);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
    if (entries.stream().noneMatch(entry -> entry.startsWith(LOGS))) {
      err()
          .printf(
              "The bundle has no logs, because there is no ritsem.log in %s. Choose another directory with --data, or add the nodes' logs yourself.%n",
              data);
    }
    if (printsTable()) {
      out().printf("Wrote %s with %s.%n", file, String.join(", ", entries));
    } else {
      print(new Written(file.toString(), entries));
    }
    return ExitCode.OK;
  }

  private static void awaited(
      ZipOutputStream zip,
      List<String> entries,
      String name,
      ClusterSession cluster,
      Supplier<? extends CompletionStage<?>> value)
      throws IOException {
    add(zip, entries, name, () -> cluster.await(value.get()));
  }

  /** A part that cannot be read is replaced by its error, and does not prevent the others. */
  private static void add(
      ZipOutputStream zip, List<String> entries, String name, Supplier<Object> value)
      throws IOException {
    String text;
    try {
      text = JsonOutput.indented(value.get());
    } catch (KafkaException | ToolException e) {
      text = JsonOutput.indented(String.valueOf(e));
    }
    write(zip, entries, name, text);
  }

  private static void write(ZipOutputStream zip, List<String> entries, String name, String text)
      throws IOException {
    entries.add(name);
    zip.putNextEntry(new ZipEntry(name));
    zip.write(text.getBytes(StandardCharsets.UTF_8));
    zip.closeEntry();
  }

  private List<Path> logs() throws IOException {
    if (!Files.isDirectory(data)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(data, DEPTH)) {
      return files.filter(path -> path.endsWith("ritsem.log")).toList();
    }
  }

  private static String end(Path log) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(log.toFile(), "r")) {
      byte[] bytes = new byte[(int) Math.min(LOG_BYTES_MAX, opened.length())];
      opened.seek(opened.length() - bytes.length);
      opened.readFully(bytes);
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  static String withoutSecrets(String text) {
    return SECRET.matcher(text).replaceAll("$1hidden");
  }
}
