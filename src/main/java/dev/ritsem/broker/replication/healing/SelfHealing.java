package dev.ritsem.broker.replication.healing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.supervision.Supervised;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The actors that find damage in this broker's logs, report it to the controller and repair it:
 * {@link LogScrubber}, {@link LogReporter}, {@link LogRepairs} and those of the {@link
 * BrokerComparer}. Used on the supervisor's thread only.
 */
public final class SelfHealing {
  /**
   * What the actors need.
   *
   * @param image the one whose roles the replicas have
   */
  public record Parts(
      BrokerId self,
      LongSupplier brokerEpoch,
      Supplier<Settings> settings,
      Supplier<ClusterImage> image,
      ReplicaRegistry registry,
      PeerLinks links,
      Controller controller,
      Clock clock,
      LongSupplier salts,
      Executor blockingIo) {

    @Nullable ReplicaHandle replica(TopicIdPartition id) {
      return registry.find(id.topicId(), id.partition());
    }

    /** Null unless the current image has a replica of the partition on this broker. */
    @Nullable PartitionRegistration registration(TopicIdPartition id) {
      return registration(image.get(), id, self);
    }

    /**
     * Whether this broker runs a partition's comparisons for scrubs and for operators. That is not
     * the leader, because the brokers would disagree on who that is during an election.
     */
    boolean comparesAll(TopicIdPartition id) {
      PartitionRegistration partition = registration(id);
      return partition != null
          && partition.replicas().size() > 1
          && onlineReplicas(partition).indexOf(self) == 0;
    }

    List<BrokerId> onlineReplicas(PartitionRegistration partition) {
      BrokersImage brokers = BrokersImage.of(image.get());
      return partition.replicas().stream().filter(id -> partition.isOnline(id, brokers)).toList();
    }

    /** Null unless the image has a replica of the partition on this broker. */
    public static @Nullable PartitionRegistration registration(
        ClusterImage image, TopicIdPartition id, BrokerId self) {
      TopicImage topic = TopicsImage.of(image).find(id.topicId());
      PartitionRegistration partition = topic == null ? null : topic.partition(id.partition());
      return partition != null && partition.hasReplica(self) ? partition : null;
    }
  }

  private final ActorContext<?> supervisor;
  private final ActorRef<LogScrubber.Command> scrubber;
  private final ActorRef<LogReporter.Command> reporter;
  private final ActorRef<LogRepairs.Command> repairs;
  private final BrokerComparer comparer;
  private boolean stopped;

  public SelfHealing(ActorContext<?> supervisor, Parts parts) {
    this.supervisor = supervisor;
    this.reporter = Supervised.child(supervisor, LogReporter.create(parts), "log-reports");
    this.repairs = Supervised.child(supervisor, LogRepairs.create(parts), "repairs");
    this.comparer =
        new BrokerComparer(supervisor, parts, id -> repairs.tell(new LogRepairs.Check(id)));
    this.scrubber = Supervised.child(supervisor, LogScrubber.create(parts, comparer), "scrubber");
  }

  public BrokerComparer comparer() {
    return comparer;
  }

  /** A log, or what the controller knows about it, has changed. */
  public void check(TopicIdPartition id) {
    if (!stopped) {
      reporter.tell(new LogReporter.Check(id));
      repairs.tell(new LogRepairs.Check(id));
      comparer.check(id);
    }
  }

  /** The next start finds the damage again, and removes the files of unfinished repairs. */
  public void stop() {
    stopped = true;
    Supervised.stop(supervisor, scrubber);
    Supervised.stop(supervisor, reporter);
    Supervised.stop(supervisor, repairs);
    comparer.stop(supervisor);
  }
}
