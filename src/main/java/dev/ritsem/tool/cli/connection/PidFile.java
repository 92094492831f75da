package dev.ritsem.tool.cli.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file that a running node keeps in its first log directory: the pid in the first line, then
 * {@code key=value} lines. A killed node leaves it behind, so it counts only while a process with
 * this pid and start time exists.
 */
public final class PidFile {
  /** The name of the data directory of a node of a cluster, before its id. */
  public static final String NODE_DIRECTORY_PREFIX = "node-";

  public static final String NAME = "ritsem.pid";

  private static final Pattern ANY_INTERFACE =
      Pattern.compile("^(0\\.0\\.0\\.0|\\[(0:0:0:0:0:0:0:0|::)]):");

  private PidFile() {}

  /**
   * A node as its file describes it.
   *
   * @param endpoints {@code LISTENER://host:port}; none before the node serves
   * @param console its address, or {@code none} and the reason; empty if it is not known yet
   * @param waitingFor the nodes that the start waits for, as text; mostly empty
   * @param obstacle why the start cannot finish by itself, with the remedy; mostly empty
   * @param clientSettings what clients on this machine need to reach the node; null for nothing
   * @param directory the log directory that has the file
   */
  public record Entry(
      RecordedProcess recorded,
      int nodeId,
      String clusterId,
      List<String> endpoints,
      String console,
      String waitingFor,
      String obstacle,
      @Nullable Path clientSettings,
      Path directory) {
    public Entry {
      endpoints = List.copyOf(endpoints);
    }

    public long pid() {
      return recorded.pid();
    }

    /** Start time of the process, from the operating system. */
    public Instant startedAt() {
      return recorded.startedAt();
    }

    public boolean serves() {
      return !endpoints.isEmpty();
    }

    /** Where the first listener can be reached from this machine; empty if none is open yet. */
    public Optional<String> address() {
      return addresses().stream().findFirst();
    }

    /** Where all listeners can be reached from this machine. */
    public List<String> addresses() {
      return endpoints.stream()
          .map(endpoint -> endpoint.substring(endpoint.indexOf("://") + 3))
          .filter(address -> !address.isEmpty())
          .map(address -> ANY_INTERFACE.matcher(address).replaceFirst("localhost:"))
          .toList();
    }

    public boolean runs() {
      return process().isPresent();
    }

    /** The process, if it still is the one that wrote the file. */
    public Optional<ProcessHandle> process() {
      return recorded.running();
    }
  }

  /** Writes the file of a node that serves. */
  public static void write(
      Path directory,
      int nodeId,
      String clusterId,
      List<String> endpoints,
      String console,
      @Nullable Path clientSettings) {
    write(directory, nodeId, clusterId, endpoints, console, "", "", clientSettings);
  }

  /** Writes the file of a node that starts. */
  public static void writeStarting(Path directory, int nodeId, String waitingFor) {
    writeStarting(directory, nodeId, waitingFor, "");
  }

  /** Writes the file of a node whose start needs help. */
  public static void writeStarting(Path directory, int nodeId, String waitingFor, String obstacle) {
    write(directory, nodeId, "", List.of(), "", waitingFor, obstacle, null);
  }

  private static void write(
      Path directory,
      int nodeId,
      String clusterId,
      List<String> endpoints,
      String console,
      String waitingFor,
      String obstacle,
      @Nullable Path clientSettings) {
    RecordedProcess self = RecordedProcess.of(ProcessHandle.current());
    String text =
        String.join(
            "\n",
            Long.toString(self.pid()),
            "started=" + self.startedAt(),
            "started.since.boot=" + self.sinceBoot(),
            "node.id=" + nodeId,
            "cluster.id=" + clusterId,
            "endpoints=" + String.join(",", endpoints),
            "console=" + console.lines().collect(Collectors.joining(" ")),
            "waiting.for=" + waitingFor,
            "obstacle=" + obstacle,
            "client.settings=" + (clientSettings == null ? "" : clientSettings),
            "");
    try {
      // Replaced as a whole, so that readers never see a part.
      Path fresh = Files.writeString(directory.resolve(NAME + ".tmp"), text);
      Files.move(fresh, directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + directory.resolve(NAME), e);
    }
  }

  public static void remove(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(NAME));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot remove " + directory.resolve(NAME), e);
    }
  }

  /** The entry of a directory; empty if there is none, or none that can be read. */
  public static Optional<Entry> read(Path directory) {
    try {
      List<String> lines = Files.readAllLines(directory.resolve(NAME));
      Map<String, String> values = new HashMap<>();
      for (String line : lines.subList(1, lines.size())) {
        int equals = line.indexOf('=');
        if (equals > 0) {
          values.put(line.substring(0, equals), line.substring(equals + 1));
        }
      }
      String endpoints = values.getOrDefault("endpoints", "");
      String clientSettings = values.getOrDefault("client.settings", "");
      return Optional.of(
          new Entry(
              new RecordedProcess(
                  Long.parseLong(lines.get(0).trim()),
                  Instant.parse(values.getOrDefault("started", "")),
                  values.getOrDefault("started.since.boot", "")),
              Integer.parseInt(values.getOrDefault("node.id", "")),
              values.getOrDefault("cluster.id", ""),
              endpoints.isEmpty() ? List.of() : List.of(endpoints.split(",", -1)),
              values.getOrDefault("console", ""),
              values.getOrDefault("waiting.for", ""),
              values.getOrDefault("obstacle", ""),
              clientSettings.isEmpty() ? null : Path.of(clientSettings),
              directory));
    } catch (IOException | RuntimeException e) {
      return Optional.empty();
    }
  }

  /**
   * The nodes below a data directory: its own, and those of its direct subdirectories (data/node-1
   * and so on), by number.
   */
  public static List<Entry> find(Path data) {
    return directories(data).stream().map(PidFile::read).flatMap(Optional::stream).toList();
  }

  /** Where nodes may have their data: this directory, and those in it. */
  public static List<Path> directories(Path data) {
    List<Path> directories = new ArrayList<>(List.of(data));
    if (Files.isDirectory(data)) {
      try (Stream<Path> children = Files.list(data)) {
        children.filter(Files::isDirectory).sorted().forEach(directories::add);
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot list " + data, e);
      }
    }
    return directories;
  }

  /** The nodes of the local cluster with this data directory, by number. */
  public static List<Entry> findCluster(Path data) {
    return find(data).stream().filter(node -> isDirectoryOfNode(data, node.directory())).toList();
  }

  /** Whether it is the data directory of a node of a cluster, and not one of a single node. */
  private static boolean isDirectoryOfNode(Path data, Path directory) {
    return !directory.equals(data)
        && directory.getFileName().toString().startsWith(NODE_DIRECTORY_PREFIX);
  }
}
