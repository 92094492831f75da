package dev.ritsem.broker.replication.hosting;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOfflineReplicas;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOnlineReplicas;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this broker's offline replicas to the controller, so that other brokers lead their
 * partitions, and those that are in use again. Repeats the report until the metadata image contains
 * it, also after a change of the controller or a new registration of this broker.
 */
final class OfflineReplicaReporter extends AbstractBehavior<OfflineReplicaReporter.Command> {
  private static final Logger logger = LoggerFactory.getLogger(OfflineReplicaReporter.class);

  /** How many partitions one report may name: far below what a message between nodes may hold. */
  private static final int PARTITIONS_PER_REPORT_MAX = 1_000;

  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(200), Duration.ofSeconds(30));

  sealed interface Command {}

  /** From the supervisor, whenever one of them has changed: the replicas and the newest image. */
  record Offline(Set<TopicIdPartition> replicas, ClusterImage image) implements Command {
    Offline {
      replicas = Set.copyOf(replicas);
    }
  }

  private record Answered(@Nullable Throwable fault) implements Command {}

  private record RetryDue() implements Command {}

  private final Controller controller;
  private final BrokerId self;
  private final LongSupplier brokerEpoch;
  private final TimerScheduler<Command> timers;
  private Offline known = new Offline(Set.of(), ClusterImage.EMPTY);

  /**
   * The replicas that were offline and are not any more. They stay until their topic is deleted,
   * because a report can arrive late, even after the replica was removed and added again.
   */
  private final Set<TopicIdPartition> returned = new HashSet<>();

  /** A report is in flight or will be repeated. */
  private boolean reporting;

  private int failures;

  private OfflineReplicaReporter(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Controller controller,
      BrokerId self,
      LongSupplier brokerEpoch) {
    super(context);
    this.timers = timers;
    this.controller = controller;
    this.self = self;
    this.brokerEpoch = brokerEpoch;
  }

  /** A failure restarts the node, because only this actor knows what it has reported. */
  static Behavior<Command> create(Controller controller, BrokerId self, LongSupplier brokerEpoch) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new OfflineReplicaReporter(context, timers, controller, self, brokerEpoch)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Offline.class, this::onOffline)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(RetryDue.class, message -> onRetryDue())
        .build();
  }

  private Behavior<Command> onOffline(Offline offline) {
    TopicsImage topics = TopicsImage.of(offline.image());
    returned.addAll(known.replicas());
    returned.removeIf(id -> offline.replicas().contains(id) || topics.find(id.topicId()) == null);
    known = offline;
    report();
    return this;
  }

  private void report() {
    long epoch = brokerEpoch.getAsLong();
    BrokerRegistration registered = BrokersImage.of(known.image()).find(self);
    if (reporting || registered == null || registered.epoch() != epoch) {
      return;
    }
    List<PartitionRef> failed = replicasThatAre(false, known.replicas());
    List<PartitionRef> online = replicasThatAre(true, returned);
    if (!failed.isEmpty()) {
      report(new ReportOfflineReplicas(self, epoch, failed));
    } else if (!online.isEmpty()) {
      report(new ReportOnlineReplicas(self, epoch, online));
    }
  }

  private void report(TopicRequest<BrokerRegistration> request) {
    reporting = true;
    getContext().pipeToSelf(controller.ask(request), (registration, fault) -> new Answered(fault));
  }

  /** Selects the replicas that the image shows as reported offline, or the others. */
  private List<PartitionRef> replicasThatAre(
      boolean reportedOffline, Set<TopicIdPartition> replicas) {
    return replicas.stream()
        .filter(id -> isIn(id, reportedOffline))
        .limit(PARTITIONS_PER_REPORT_MAX)
        .map(id -> new PartitionRef(id.topicId(), id.partition()))
        .toList();
  }

  private boolean isIn(TopicIdPartition id, boolean reportedOffline) {
    TopicImage topic = TopicsImage.of(known.image()).find(id.topicId());
    PartitionRegistration partition = topic == null ? null : topic.partition(id.partition());
    return partition != null
        && partition.hasReplica(self)
        && partition.isReportedOffline(self, BrokersImage.of(known.image())) == reportedOffline;
  }

  private Behavior<Command> onAnswered(Answered answered) {
    if (answered.fault() == null) {
      failures = 0;
    } else {
      logger.info(
          "Cannot report offline replicas to the controller ({}); retrying in {} ms",
          answered.fault().toString(),
          BACKOFF.pauseMs(failures + 1));
    }
    // After a success too: the image that has the report may still be on its way.
    timers.startSingleTimer(new RetryDue(), BACKOFF.pause(failures + 1));
    if (answered.fault() != null) {
      failures++;
    }
    return this;
  }

  private Behavior<Command> onRetryDue() {
    reporting = false;
    report();
    return this;
  }
}
