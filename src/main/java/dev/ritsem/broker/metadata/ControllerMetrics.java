package dev.ritsem.broker.metadata;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionDifferences;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metrics.MetricName;
import dev.ritsem.broker.metrics.MetricTable;
import dev.ritsem.broker.metrics.MetricsSource;
import dev.ritsem.broker.metrics.RateMeter;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the whole cluster that a controller has in Kafka. Only the node with the active
 * controller counts; the others show 0, so that sums over all nodes are right.
 */
public final class ControllerMetrics implements MetricsSource {
  private final BrokerId self;
  private final ImagePublisher images;
  private final Clock clock;
  private final PartitionDifferences differences = new PartitionDifferences();
  private final LongAdder uncleanElections = new LongAdder();
  private final RateMeter uncleanElectionRate = new RateMeter(uncleanElections::sum);
  private final ImagePublisher.Subscription subscription;
  private final List<MetricTable<?>> tables;

  /** Of the last requested image; dropped with the next image, because it keeps the old one. */
  private volatile @Nullable Counts counts;

  /** What an image contains. */
  private record Counts(
      ClusterImage image, int partitions, int offlinePartitions, int notPreferredLeaders) {
    static Counts of(ClusterImage image) {
      int partitions = 0;
      int offline = 0;
      int notPreferred = 0;
      for (TopicImage topic : TopicsImage.of(image).all()) {
        for (PartitionRegistration partition : topic.partitions()) {
          partitions++;
          BrokerId leader = partition.leader();
          if (leader == null) {
            offline++;
          } else if (!leader.equals(partition.preferredLeader())) {
            notPreferred++;
          }
        }
      }
      return new Counts(image, partitions, offline, notPreferred);
    }

    long brokers(Predicate<BrokerRegistration> counted) {
      Collection<BrokerRegistration> all = BrokersImage.of(image).byId().values();
      return all.stream().filter(counted).count();
    }
  }

  public ControllerMetrics(BrokerId self, ImagePublisher images, Clock clock) {
    this.self = self;
    this.images = images;
    this.clock = clock;
    MetricTable<Counts> table = MetricTable.ofOne(this::counts);
    gauge(table, "ActiveControllerCount", known -> 1);
    gauge(table, "OfflinePartitionsCount", Counts::offlinePartitions);
    gauge(table, "PreferredReplicaImbalanceCount", Counts::notPreferredLeaders);
    gauge(table, "GlobalTopicCount", known -> TopicsImage.of(known.image()).size());
    gauge(table, "GlobalPartitionCount", Counts::partitions);
    gauge(table, "ActiveBrokerCount", known -> known.brokers(broker -> !broker.fenced()));
    gauge(table, "FencedBrokerCount", known -> known.brokers(BrokerRegistration::fenced));
    table
        .gauge(bean("KafkaController", "LastAppliedRecordOffset"), known -> known.image().version())
        .meter(
            bean("ControllerStats", "UncleanLeaderElectionsPerSec"), known -> uncleanElectionRate);
    this.tables = List.of(table);
    this.subscription =
        images.subscribe(image -> {
          counts = null;
          differences.follow(
              image,
              (before, now) -> {
                if (self.equals(image.controllerId()) && isUnclean(before, now)) {
                  uncleanElections.increment();
                }
              });
        });
  }

  /** Whether the new leader may lack records that were acknowledged. */
  private static boolean isUnclean(PartitionRegistration before, PartitionRegistration now) {
    BrokerId leader = now.leader();
    return leader != null
        && now.leaderEpoch() != before.leaderEpoch()
        && !before.isComplete(leader);
  }

  private void gauge(MetricTable<Counts> table, String name, ToDoubleFunction<Counts> value) {
    table.gauge(
        bean("KafkaController", name),
        known -> self.equals(known.image().controllerId()) ? value.applyAsDouble(known) : 0);
  }

  private static MetricName bean(String type, String name) {
    return MetricName.of("kafka.controller", type, "Value").tagged("name", name);
  }

  // An image never changes.
  @SuppressWarnings("ReferenceEquality")
  private Counts counts() {
    Counts known = counts;
    ClusterImage image = images.current();
    if (known == null || known.image() != image) {
      known = Counts.of(image);
      counts = known;
    }
    return known;
  }

  @Override
  public List<MetricTable<?>> tables() {
    return tables;
  }

  @Override
  public void sample() {
    uncleanElectionRate.sample(clock.nanoTime());
  }

  @Override
  public void close() {
    subscription.cancel();
  }
}
