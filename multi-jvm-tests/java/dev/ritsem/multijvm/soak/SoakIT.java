package dev.ritsem.multijvm.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.BackupProgram;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.Reachable;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes for an hour, with compaction, tiering, transactions, a link and a backup. Heap,
 * threads, file descriptors and disk use of all processes must level off.
 *
 * <p>{@code -Dritsem.soak.seconds=N} changes the time. The disks need a third of it to fill up,
 * which takes about five minutes.
 */
@Tag("nightly")
@Tag("alone")
class SoakIT {
  private static final Duration TIME =
      Duration.ofSeconds(Integer.getInteger("ritsem.soak.seconds", 3_600));
  private static final int SAMPLES = 30;

  /** Retention and compaction remove some segments at a time. */
  private static final long SEGMENTS_KB = 8_000;

  /** The backup has two or three generations of this size, and begins a new one each minute. */
  private static final long GENERATION_KB = 45_000;

  /** Weeks of a cluster's life have to fit into the hour. */
  private static final NodeOptions HURRIED =
      NodeOptions.defaults()
          .with("log.retention.check.interval.ms", "5000")
          .with("log.initial.task.delay.ms", "5000")
          .with("remote.log.manager.task.interval.ms", "2000")
          .with("offsets.topic.segment.bytes", "1048576")
          .with("transaction.state.log.segment.bytes", "1048576");

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);
  @RegisterExtension final RealNodes others = new RealNodes();
  @TempDir Path directory;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void resourcesLevelOff() throws Exception {
    Path tier = folder("tier");
    Path backups = folder("backups");
    cluster.with(HURRIED.with("ritsem.tier", tier.toString())).start(folder("cluster"));
    RealNode standby =
        others.start(
            folder("standby"), HURRIED.with("ritsem.tier", folder("standby-tier").toString()));

    try (SteadyUse use = new SteadyUse(cluster, Seeds.random(1));
        BackupProgram backup =
            new BackupProgram(
                cluster, backups.toString(), "--interval=5s", "--full-every=1m", "--keep=1m")) {
      ritsem(
          standby, "link", "create", "soak", "--from", cluster.bootstrap(), "--topics", "soak-.*");
      backup.nextPoint();
      List<Gauge> gauges = new ArrayList<>();
      cluster.nodes().forEach(node -> gauges.addAll(gaugesOf(node.toString(), node)));
      gauges.addAll(gaugesOf("standby", standby));
      gauges.addAll(Gauge.ofProcess("backup", backup.program().pid()));
      gauges.addAll(
          List.of(
              Gauge.ofDirectory("tier", tier, SEGMENTS_KB),
              Gauge.ofDirectory("backups", backups, GENERATION_KB)));

      Stopwatch watch = Stopwatch.start();
      for (int sample = 1; sample <= SAMPLES; sample++) {
        use.runFor(TIME.multipliedBy(sample).dividedBy(SAMPLES).minus(watch.elapsed()));
        for (Gauge gauge : gauges) {
          gauge.sample();
        }
      }

      gauges.forEach(System.out::println);
      assertThat(gauges).allSatisfy(Gauge::assertLevel);
      backup.nextPoint();
      assertThat(backup.program().said()).contains("expired and deleted");
      assertThat(tier).isDirectoryRecursivelyContaining(Files::isRegularFile);
      ritsem(standby, "link", "verify", "soak");
    }
    BackupProgram.ritsem("backup", "verify", "--from", backups.toString()).mustSucceed();
    ritsem(cluster, "health", "--watch", "--exit-when-healthy");
  }

  private static List<Gauge> gaugesOf(String name, RealNode node) {
    return Stream.concat(
            Gauge.ofProcess(name, node.pid()).stream(),
            Stream.of(Gauge.ofDirectory(name, node.dataDirectory(), SEGMENTS_KB)))
        .toList();
  }

  private static void ritsem(Reachable nodes, String... arguments) {
    BackupProgram.ritsem(
            Stream.concat(Stream.of(arguments), Stream.of("--bootstrap-server", nodes.bootstrap()))
                .toArray(String[]::new))
        .mustSucceed();
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectory(directory.resolve(name));
  }
}
