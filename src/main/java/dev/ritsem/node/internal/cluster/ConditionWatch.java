package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerCondition;
import dev.ritsem.broker.liveness.ProgressProbe;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.wire.routing.BrokerClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Finds out what a broker reports about itself and others in its heartbeats. Nothing here waits for
 * what it measures. Used by the broker's session.
 */
final class ConditionWatch implements Supplier<BrokerCondition>, AutoCloseable {
  /** A demoted broker counts as reachable for so long after a response. */
  private static final long RESPONSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int STUCK_MS = 3_000;

  private final Parts parts;
  private final List<ProgressProbe> loops;
  private final Map<Path, WatchedDisk> disks = new LinkedHashMap<>();
  private final Map<BrokerId, Patient> demoted = new HashMap<>();

  /**
   * What is watched.
   *
   * @param onStuck gets each event loop that does not move while the broker is demoted
   * @param failingLinks the leaders that this broker's followers cannot connect to
   */
  record Parts(
      BrokerId self,
      List<? extends Executor> loops,
      Consumer<Executor> onStuck,
      Disk disk,
      List<Path> directories,
      Replicas replicas,
      Supplier<NodeRoom> room,
      Supplier<Set<BrokerId>> failingLinks,
      ImagePublisher images,
      BrokerClient brokers,
      Clock clock) {}

  /** A disk has a thread of its own, so that a busy pool is not mistaken for a slow disk. */
  private final class WatchedDisk {
    private final ExecutorService thread = IdleThreads.of("ritsem-disk-probe", 1);
    private final DiskProbe write;
    private final ProgressProbe probe;

    WatchedDisk(Path directory) {
      this.write = new DiskProbe(parts.disk(), directory);
      this.probe =
          new ProgressProbe(() -> CompletableFuture.runAsync(write::run, thread), parts.clock());
    }

    void close() {
      thread.execute(write::close);
      thread.shutdown();
    }
  }

  /** A demoted broker leads nothing that this one follows, so it is asked directly. */
  private final class Patient {
    private final ProgressProbe probe;
    private volatile long respondedAt;

    Patient(BrokerId id) {
      this.respondedAt = parts.clock().nanoTime() - RESPONSE_NANOS;
      this.probe = new ProgressProbe(() -> ask(id), parts.clock());
    }

    private CompletionStage<?> ask(BrokerId id) {
      ApiVersionsRequestData request =
          new ApiVersionsRequestData()
              .setClientSoftwareName("ritsem")
              .setClientSoftwareVersion("1");
      return parts
          .brokers()
          .send(id, ApiKeys.API_VERSIONS, request)
          .thenRun(() -> respondedAt = parts.clock().nanoTime());
    }

    boolean isReachable() {
      var _ = probe.delayMs();
      return parts.clock().nanoTime() - respondedAt < RESPONSE_NANOS;
    }
  }

  ConditionWatch(Parts parts) {
    this.parts = parts;
    this.loops =
        parts.loops().stream()
            .map(loop ->
                new ProgressProbe(() -> CompletableFuture.runAsync(() -> {}, loop), parts.clock()))
            .toList();
    parts.directories().forEach(directory -> disks.put(directory, new WatchedDisk(directory)));
  }

  @Override
  public synchronized BrokerCondition get() {
    if (disks.isEmpty()) {
      return BrokerCondition.WELL;
    }
    releaseClients();
    int diskDelayMs =
        disks.entrySet().stream()
            .filter(one -> !parts.replicas().isOffline(one.getKey()))
            .mapToInt(one -> one.getValue().probe.delayMs())
            .max()
            .orElse(0);
    return new BrokerCondition(
        loops.stream().mapToInt(ProgressProbe::delayMs).max().orElse(0),
        diskDelayMs,
        !parts.replicas().fullDirectories().isEmpty(),
        unreachable(),
        parts.room().get());
  }

  private void releaseClients() {
    if (BrokersImage.of(parts.images().current()).isDemoted(parts.self())) {
      for (int i = 0; i < loops.size(); i++) {
        if (loops.get(i).delayMs() >= STUCK_MS) {
          parts.onStuck().accept(parts.loops().get(i));
        }
      }
    }
  }

  private Set<BrokerId> unreachable() {
    Set<BrokerId> unreachable = new HashSet<>(parts.failingLinks().get());
    BrokersImage brokers = BrokersImage.of(parts.images().current());
    demoted.keySet().removeIf(id -> !brokers.isDemoted(id));
    for (BrokerId id : brokers.byId().keySet()) {
      if (brokers.isDemoted(id)
          && !id.equals(parts.self())
          && !demoted.computeIfAbsent(id, Patient::new).isReachable()) {
        unreachable.add(id);
      }
    }
    return unreachable;
  }

  /** From now on the broker reports nothing. */
  @Override
  public synchronized void close() {
    disks.values().forEach(WatchedDisk::close);
    disks.clear();
  }
}
