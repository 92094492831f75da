package dev.ritsem.tool.cli.connection;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The running nodes that this launcher has started. Each leaves a file with its working directory
 * and its log directory; the pid file in the latter has the rest.
 */
public final class StartedNodes {
  /** Where the commands look for data directories when they are given none. */
  public static final Path DATA = Path.of("data");

  /** The directory of the launcher script's own files; set by the script. */
  private static final String CACHE = "ritsem.cache";

  private final @Nullable Path records;
  private final Path workingDirectory;

  /**
   * The nodes that are recorded here.
   *
   * @param records the directory of the files; null if there is no launcher to share them with
   */
  StartedNodes(@Nullable Path records, Path workingDirectory) {
    this.records = records;
    this.workingDirectory = workingDirectory.toAbsolutePath().normalize();
  }

  /** The nodes of the launcher that started this process, seen from its working directory. */
  public static StartedNodes ofLauncher() {
    String cache = System.getProperty(CACHE);
    return new StartedNodes(cache == null ? null : Path.of(cache, "nodes"), Path.of(""));
  }

  /** Records this process as a node until {@link #remove}. */
  public void add(Path dataDirectory) {
    if (records == null || !Files.isWritable(records.getParent())) {
      // Then the node is found through its data directory alone.
      return;
    }
    try {
      Files.createDirectories(records);
      Files.write(
          file(records),
          List.of(workingDirectory.toString(), dataDirectory.toAbsolutePath().toString()));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file(records), e);
    }
  }

  public void remove() {
    if (records == null) {
      return;
    }
    try {
      Files.deleteIfExists(file(records));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot remove " + file(records), e);
    }
  }

  private static Path file(Path records) {
    return records.resolve(Long.toString(ProcessHandle.current().pid()));
  }

  /** The nodes that run and were started from this working directory, by data directory. */
  public List<PidFile.Entry> fromHere() {
    return recorded(true);
  }

  /**
   * A cluster on this machine.
   *
   * @param bootstrapServers {@code host:port} of each broker, with commas
   * @param clientSettings what clients on this machine need to reach it; null for nothing
   */
  public record Cluster(String bootstrapServers, @Nullable Path clientSettings) {
    private Cluster and(Cluster other) {
      return new Cluster(bootstrapServers + "," + other.bootstrapServers, clientSettings);
    }
  }

  /**
   * The cluster that runs here: with data below ./data, else started from this working directory,
   * else from any. Empty if none runs.
   *
   * @throws ToolException if there are several, which it names
   */
  public Optional<Cluster> cluster() {
    Map<String, Cluster> clusters = new LinkedHashMap<>();
    for (PidFile.Entry node : withOthers(nearest())) {
      node.address()
          .ifPresent(address ->
              clusters.merge(
                  node.clusterId(), new Cluster(address, node.clientSettings()), Cluster::and));
    }
    if (clusters.size() > 1) {
      throw new ToolException(
          ExitCode.USAGE,
          "several clusters are running here; choose one with --bootstrap-server: "
              + clusters.values().stream()
                  .map(Cluster::bootstrapServers)
                  .collect(Collectors.joining(" or ")));
    }
    return clusters.values().stream().findFirst();
  }

  /**
   * Waits while nodes run here and none of them serves clients yet, so that {@link #cluster} finds
   * their addresses.
   *
   * @throws ToolException if they are still starting after the limit
   */
  void awaitStart(PrintWriter err, Duration limit) {
    AtomicBoolean abandoned = new AtomicBoolean();
    try {
      new AnnouncedWait(err, "a node on this machine to finish starting", limit)
          .get(ProcessEnd.when(() -> abandoned.get() || starting().isEmpty()));
    } catch (TimeoutException e) {
      Optional<PidFile.Entry> node = starting();
      if (node.isPresent()) {
        throw new ToolException(ExitCode.UNREACHABLE, stillStarting(node.get()), e);
      }
    } catch (ExecutionException e) {
      throw new ToolException(ExitCode.FAILED, String.valueOf(e.getCause()), e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    } finally {
      abandoned.set(true);
    }
  }

  private static String stillStarting(PidFile.Entry node) {
    if (!node.obstacle().isEmpty()) {
      return node.obstacle();
    }
    return "node %s is still starting%s. Check its log, or wait longer with --timeout"
        .formatted(
            node.nodeId(),
            node.waitingFor().isEmpty() ? "" : " and is waiting for " + node.waitingFor());
  }

  /** A starting node, preferably one that knows an obstacle; empty if another serves clients. */
  private Optional<PidFile.Entry> starting() {
    List<PidFile.Entry> nodes = nearest();
    return nodes.stream().anyMatch(PidFile.Entry::serves)
        ? Optional.empty()
        : nodes.stream().min(Comparator.comparing(node -> node.obstacle().isEmpty()));
  }

  private List<PidFile.Entry> nearest() {
    List<PidFile.Entry> nodes = running(PidFile.find(workingDirectory.resolve(DATA)));
    if (nodes.isEmpty()) {
      nodes = recorded(true);
    }
    // If the nodes of this directory are stopped, a command is not meant for another cluster.
    if (nodes.isEmpty() && !Files.isDirectory(workingDirectory.resolve(DATA))) {
      nodes = recorded(false);
    }
    return nodes;
  }

  /** Adds the nodes of the same clusters that have their data elsewhere. */
  private List<PidFile.Entry> withOthers(List<PidFile.Entry> nodes) {
    Set<String> clusters = nodes.stream().map(PidFile.Entry::clusterId).collect(Collectors.toSet());
    // Not by directory: a path has several spellings.
    Set<Optional<String>> known =
        nodes.stream().map(PidFile.Entry::address).collect(Collectors.toSet());
    return Stream.concat(
            nodes.stream(),
            recorded(false).stream()
                .filter(other -> clusters.contains(other.clusterId()))
                .filter(other -> !known.contains(other.address())))
        .toList();
  }

  private List<PidFile.Entry> recorded(boolean fromHere) {
    if (records == null || !Files.isDirectory(records)) {
      return List.of();
    }
    List<PidFile.Entry> nodes = new ArrayList<>();
    try (Stream<Path> files = Files.list(records)) {
      for (Path file : files.sorted().collect(Collectors.toList())) {
        read(file, fromHere).ifPresent(nodes::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list " + records, e);
    }
    return running(nodes);
  }

  private Optional<PidFile.Entry> read(Path file, boolean fromHere) throws IOException {
    if (ProcessHandle.of(Long.parseLong(file.getFileName().toString())).isEmpty()) {
      // The node was killed.
      Files.deleteIfExists(file);
      return Optional.empty();
    }
    List<String> lines = Files.readAllLines(file);
    if (lines.size() < 2 || (fromHere && !Path.of(lines.get(0)).equals(workingDirectory))) {
      return Optional.empty();
    }
    return PidFile.read(Path.of(lines.get(1)));
  }

  private static List<PidFile.Entry> running(List<PidFile.Entry> nodes) {
    return nodes.stream().filter(node -> node.process().isPresent()).toList();
  }
}
