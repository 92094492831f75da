package dev.ritsem.broker.replication;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.Disk.Space;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The size and the free space of the disk below each log directory. */
public final class DiskSpaceMetrics implements MetricsSource {
  private static final Logger log = LoggerFactory.getLogger(DiskSpaceMetrics.class);

  private final Disk disk;
  private final List<Path> directories;
  private final Executor blockingIo;
  private final List<MetricTable<?>> tables;
  private final AtomicBoolean reading = new AtomicBoolean();

  /** By log directory; one that cannot be read is missing. */
  private volatile Map<Path, Space> spaces = Map.of();

  public DiskSpaceMetrics(Disk disk, List<Path> directories, Executor blockingIo) {
    this.disk = disk;
    this.directories = List.copyOf(directories);
    this.blockingIo = blockingIo;
    this.tables =
        List.of(
            new MetricTable<Path>(
                    List.of("logDirectory"),
                    MetricTable.Rows.<Path>searching(
                            () -> this.directories, path -> List.of(path.toString()))
                        .changingWith(() -> this.directories))
                .gauge(bean("TotalBytes"), path -> of(path, Space::totalBytes))
                .gauge(bean("UsableBytes"), path -> of(path, Space::usableBytes)));
  }

  private static MetricName bean(String name) {
    return MetricName.of("ritsem.log", "LogManager", "Value").tagged("name", name);
  }

  private double of(Path directory, ToLongFunction<Space> value) {
    Space space = spaces.get(directory);
    return space == null ? Double.NaN : value.applyAsLong(space);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    if (reading.compareAndSet(false, true)) {
      blockingIo.execute(this::read);
    } else {
      // A disk stands still, so what is known is old.
      spaces = Map.of();
    }
  }

  private void read() {
    Map<Path, Space> found = new HashMap<>();
    for (Path directory : directories) {
      try {
        found.put(directory, disk.space(directory));
      } catch (IOException e) {
        log.debug("Cannot determine the free space of {}", directory, e);
      }
    }
    spaces = found;
    reading.set(false);
  }
}
