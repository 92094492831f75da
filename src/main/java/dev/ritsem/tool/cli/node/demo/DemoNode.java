package dev.ritsem.tool.cli.node.demo;

import ch.qos.logback.classic.Level;
import dev.ritsem.base.config.Settings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.tool.cli.node.process.StartRequest;
import dev.ritsem.tool.cli.output.LogOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node for a demonstration: on a free loopback port, with temporary data unless a directory is
 * given.
 */
public final class DemoNode implements AutoCloseable {
  static final String TOPIC = "demo";

  /** Fits into a batch of the node's default size with room for headers. */
  static final int CHUNK_BYTES_MAX = 1_000_000;

  private final RitsemNode node;
  private final Path data;
  private final boolean temporary;
  private final long startMillis;
  private final Thread cleaner;

  private DemoNode(RitsemNode node, Path data, boolean temporary, long startMillis) {
    this.node = node;
    this.data = data;
    this.temporary = temporary;
    this.startMillis = startMillis;
    // An interrupted demonstration deletes its data, too.
    this.cleaner = new Thread(this::stop, "demo-cleaner");
    Runtime.getRuntime().addShutdownHook(cleaner);
  }

  /**
   * Starts a node.
   *
   * @param wanted the data directory; null for a temporary one
   * @param partitions default number of partitions
   */
  public static DemoNode start(@Nullable Path wanted, int partitions) throws IOException {
    return start(wanted, data -> settings(data, partitions));
  }

  /** Starts a node as {@code ritsem start} would, but with temporary data. */
  public static DemoNode start(StartRequest request) throws IOException {
    return start(null, request::settingsWithData);
  }

  private static DemoNode start(@Nullable Path wanted, Function<Path, Settings> settings)
      throws IOException {
    LogOutput.toConsole(Level.WARN);
    long start = System.nanoTime();
    Path data = wanted == null ? Files.createTempDirectory("ritsem-demo-") : wanted;
    RitsemNode node;
    try {
      node = RunningNode.start(settings.apply(data)).toCompletableFuture().join();
    } catch (RuntimeException failure) {
      if (wanted == null) {
        deleteTree(data);
      }
      throw failure;
    }
    long millis = (System.nanoTime() - start) / 1_000_000;
    return new DemoNode(node, data, wanted == null, millis);
  }

  private static Settings settings(Path data, int partitions) {
    return NodeSettings.of(
        Map.of(
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "log.dirs", data.toString(),
            "num.partitions", Integer.toString(partitions)));
  }

  public String bootstrap() {
    return node.bootstrapServers();
  }

  Path data() {
    return data;
  }

  boolean temporary() {
    return temporary;
  }

  long startMillis() {
    return startMillis;
  }

  /** The segments of the topic, largest first. */
  List<Path> segments() {
    try (Stream<Path> files = Files.walk(data)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .filter(file -> data.relativize(file).toString().startsWith(TOPIC + "-"))
          .sorted(Comparator.comparingLong(DemoNode::size).reversed())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(cleaner);
    } catch (IllegalStateException e) {
      // The process is ending already: the cleaner does it.
      return;
    }
    stop();
  }

  private void stop() {
    node.stop().toCompletableFuture().join();
    if (temporary) {
      deleteTree(data);
    }
  }

  /** Removes a directory and all that is in it. */
  public static void deleteTree(Path root) {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + root, e);
    }
  }
}
