package dev.ritsem.simulation;

import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.tier.TieredStorage;
import dev.ritsem.broker.tier.TieredStorageOnExecutors;
import dev.ritsem.broker.tier.metadata.MetadataTopicSettings;
import dev.ritsem.broker.tier.metadata.TopicSegmentMetadata;
import dev.ritsem.simulation.ClusterScenario.Replication;
import dev.ritsem.wire.routing.BrokerClient;
import java.util.concurrent.Executor;

/** Tiered storage in a broker process, assembled as in {@code TierFeature}. */
final class BrokerTier {
  private static final long METADATA_WRITE_LIMIT_MS = 4_000;
  private static final long SCRAPE_INTERVAL_MS = 8_000;

  private BrokerTier() {}

  static void start(BrokerProcess process, FrontEnd.Parts parts, BrokerClient brokers) {
    Cluster cluster = process.cluster();
    Machine machine = process.machine();
    Executor blocking = parts.threads().blockingPool();
    TopicSegmentMetadata metadata =
        new TopicSegmentMetadata(
            new TopicSegmentMetadata.Parts(
                brokers,
                parts.images(),
                parts.controller(),
                machine.clock(),
                cluster.random(),
                machine::afterMs,
                blocking),
            new MetadataTopicSettings(
                1,
                Replication.DURABLE.factor(),
                Replication.DURABLE.minInSync(),
                -1,
                METADATA_WRITE_LIMIT_MS));
    TieredStorage storage =
        TieredStorageOnExecutors.of(
            new TieredStorage.Parts(
                machine.id(),
                parts.replicas(),
                parts.images(),
                parts.controller(),
                cluster.tier().mount(machine, cluster.ids()),
                metadata,
                cluster.scenario()::settings,
                ClockAndRandomness.of(machine.clock(), cluster.random())),
            parts.threads().timer(),
            cluster.baton().pool(machine, blocking),
            cluster.baton().waits(machine, blocking));
    storage.start();
    scrapeLater(machine, storage.metrics());
  }

  /** Metrics read the state of the partitions in whatever condition a fault has left it. */
  private static void scrapeLater(Machine machine, MetricsSource metrics) {
    machine.afterMs(
        SCRAPE_INTERVAL_MS,
        () -> {
          metrics.sample();
          metrics.tables().forEach(BrokerTier::scrape);
          scrapeLater(machine, metrics);
        });
  }

  private static <R> void scrape(MetricTable<R> table) {
    for (R row : table.rows().all()) {
      for (MetricTable.Column<R> column : table.columns()) {
        if (column.value().applyAsDouble(row) < 0) {
          throw new AssertionError(
              "%s of %s is negative".formatted(column.name(), table.rows().key(row)));
        }
      }
    }
  }
}
