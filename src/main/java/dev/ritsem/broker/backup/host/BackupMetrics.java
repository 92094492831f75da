package dev.ritsem.broker.backup.host;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.backup.BackupsImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.wire.calls.BackupStatus;
import java.util.List;
import java.util.function.Supplier;

/** The age of each backup's newest complete restore point. Thread-safe. */
public final class BackupMetrics implements MetricsSource {
  private final MetricTable<BackupStatus> table;

  public BackupMetrics(Supplier<ClusterImage> images, Clock clock) {
    this.table =
        new MetricTable<BackupStatus>(
                List.of("location"),
                MetricTable.Rows.searching(
                    () -> BackupsImage.of(images.get()).all(),
                    backup -> List.of(backup.location())))
            .gauge(
                MetricName.of("ritsem.server", "Backup", "Value")
                    .tagged("name", "RestorePointAgeSeconds"),
                backup -> Math.abs(clock.nowMs() - backup.pointMs()) / 1000.0);
  }

  @Override
  public List<MetricTable<?>> tables() {
    return List.of(table);
  }
}
