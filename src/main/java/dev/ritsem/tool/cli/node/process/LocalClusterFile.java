package dev.ritsem.tool.cli.node.process;

import dev.ritsem.base.file.PrivateFiles;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Size, ports and settings of a local cluster, in a file beside its data directories: a later
 * {@code cluster up} starts the same cluster without these options.
 */
final class LocalClusterFile {
  static final String NAME = "cluster.properties";

  private static final String NODES = "nodes";
  private static final String VOTERS = "voters";
  private static final String PORT = "port";
  private static final String CLUSTER_PORT = "cluster.port";
  private static final String CONFIG = "config";
  private static final String SECURE = "secure";

  /** Followed by a number: the assignments keep their order. */
  private static final String SET = "set.";

  private LocalClusterFile() {}

  /**
   * The cluster in this directory; empty if there is none.
   *
   * @throws ToolException if the file is damaged
   */
  static Optional<LocalCluster> read(Path data) {
    Path file = data.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties values = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      values.load(reader);
      return Optional.of(
          new LocalCluster(
              number(values, NODES),
              number(values, PORT),
              number(values, CLUSTER_PORT),
              data,
              number(values, VOTERS),
              given(values)));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + file, e);
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          ExitCode.FAILED,
          "%s is damaged (%s): delete it and run 'cluster up' with the original --nodes and --port"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  static void write(LocalCluster cluster) {
    Properties values = new Properties();
    values.setProperty(NODES, String.valueOf(cluster.nodes()));
    values.setProperty(VOTERS, String.valueOf(cluster.voters()));
    values.setProperty(PORT, String.valueOf(cluster.port()));
    values.setProperty(CLUSTER_PORT, String.valueOf(cluster.clusterPort()));
    set(values, CONFIG, cluster.given().config());
    set(values, SECURE, cluster.given().secure());
    List<String> assignments = cluster.given().assignments();
    for (int i = 0; i < assignments.size(); i++) {
      values.setProperty(SET + i, assignments.get(i));
    }
    Path file = cluster.data().resolve(NAME);
    Path fresh = cluster.data().resolve(NAME + ".tmp");
    try {
      Files.createDirectories(cluster.data());
      // The options may have passwords.
      Files.deleteIfExists(fresh);
      Files.createFile(fresh);
      PrivateFiles.closeToOthers(fresh);
      try (Writer writer = Files.newBufferedWriter(fresh)) {
        values.store(writer, "The options of 'cluster up', saved for later runs.");
      }
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }

  private static GivenSettings given(Properties values) {
    List<String> assignments = new ArrayList<>();
    for (int i = 0; values.getProperty(SET + i) != null; i++) {
      assignments.add(values.getProperty(SET + i));
    }
    return new GivenSettings(path(values, CONFIG), path(values, SECURE), assignments);
  }

  private static void set(Properties values, String name, @Nullable Path path) {
    if (path != null) {
      values.setProperty(name, path.toAbsolutePath().toString());
    }
  }

  private static @Nullable Path path(Properties values, String name) {
    String path = values.getProperty(name);
    return path == null ? null : Path.of(path);
  }

  private static int number(Properties values, String name) {
    String text = values.getProperty(name);
    if (text == null) {
      throw new IllegalArgumentException(name + " is missing");
    }
    return Integer.parseInt(text.trim());
  }
}
