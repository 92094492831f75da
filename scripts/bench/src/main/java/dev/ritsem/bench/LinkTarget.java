package dev.ritsem.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** A second Ritsem cluster with as many nodes, which copies from the measured one. */
final class LinkTarget implements AutoCloseable {
  private static final int PORT = 28092;

  private final String bootstrap;

  LinkTarget() throws IOException, InterruptedException {
    control("kill");
    control("format");
    control("start");
    bootstrap = control("bootstrap");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.describeCluster().nodes().get();
    } catch (ExecutionException e) {
      throw new IOException("the second cluster has not started", e);
    }
  }

  private static String control(String verb) throws IOException, InterruptedException {
    Path script =
        Path.of(Parameters.environment("CONTROL", "")).getParent().resolveSibling("ritsem/control");
    ProcessBuilder builder =
        new ProcessBuilder(script.toString(), verb).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder
        .environment()
        .putAll(
            Map.of(
                "BENCH_RITSEM_NAME", "link-target", "BENCH_RITSEM_PORT", Integer.toString(PORT)));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes()).strip();
    if (process.waitFor() != 0) {
      throw new IOException(script + " " + verb + " failed");
    }
    return output;
  }

  /** A client's properties, for this cluster. */
  Properties at(Properties client) {
    Properties copy = new Properties();
    copy.putAll(client);
    copy.put("bootstrap.servers", bootstrap);
    return copy;
  }

  /** A command line of {@code ritsem} for this cluster. */
  List<String> command(String... words) {
    List<String> command =
        new ArrayList<>(List.of(Parameters.environment("BENCH_LAUNCHER", "scripts/ritsem")));
    command.addAll(List.of(words));
    command.addAll(List.of("--bootstrap-server", bootstrap));
    return command;
  }

  void run(String... words) throws IOException, InterruptedException {
    ManyTopicsScenario.run(command(words));
  }

  @Override
  public void close() throws IOException {
    try {
      control("kill");
      control("format");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
