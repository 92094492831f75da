package dev.ritsem.multijvm;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import dev.ritsem.node.internal.takeover.KafkaTakeover;
import dev.ritsem.testing.DyingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A process that approves a takeover and starts the node, until a number of changes on the disk
 * have happened. Then it ends, as if it had been killed.
 */
final class KilledTakeover {
  private static final String SERVES = "The node serves.";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final Process process;
  private final Path output;

  private KilledTakeover(Process process, Path output) {
    this.process = process;
    this.output = output;
  }

  /**
   * Starts the process.
   *
   * @param settings a file
   * @param changes that still happen
   */
  static KilledTakeover start(Path settings, int changes) throws IOException {
    Path output = settings.resolveSibling(settings.getFileName() + ".out");
    List<String> command =
        List.of(
            ChildGuard.javaCommand(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            KilledTakeover.class.getName(),
            settings.toString(),
            Integer.toString(changes));
    return new KilledTakeover(
        ChildGuard.start(
            new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile())),
        output);
  }

  /** Returns when the process has ended. If the node serves before, it is killed then. */
  void awaitEnd() {
    Deadline.in(LIMIT)
        .await(
            "the node serves, or has been killed",
            () -> !process.isAlive() || Files.readString(output).contains(SERVES),
            () -> output.toString());
    ChildGuard.end(process);
  }

  public static void main(String[] arguments) throws IOException {
    Settings settings =
        new SettingsLoader(NodeSettings.catalogue()).file(Path.of(arguments[0])).load().settings();
    Disk disk = DyingDisk.after(Integer.parseInt(arguments[1]), NioDisk.INSTANCE);
    new KafkaTakeover(disk, settings).approve();
    RunningNode.start(
            settings,
            ConfigFactory.empty(),
            new SystemResources(SystemResources.REAL.clock(), disk),
            StartObserver.NONE)
        .toCompletableFuture()
        .join();
    System.out.println(SERVES);
  }
}
