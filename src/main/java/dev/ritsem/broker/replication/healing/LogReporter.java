package dev.ritsem.broker.replication.healing;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetAndEpoch;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.LogIntegrity;
import dev.ritsem.broker.log.LogPosition;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.ReportedLog;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportLogs;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the controller's {@link LogReport}s about this broker's logs up to date: reports suspect
 * logs and those of partitions that compare their logs, and withdraws the reports of repaired ones.
 * Repeats a report until the metadata image contains it.
 */
final class LogReporter extends AbstractBehavior<LogReporter.Command> {
  private static final Logger logger = LoggerFactory.getLogger(LogReporter.class);

  /** Far below what a message between nodes may hold. */
  private static final int LOGS_PER_REQUEST_MAX = 500;

  private static final Duration RECHECK_DELAY = Duration.ofMillis(50);
  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(5);
  private static final Backoff BACKOFF = Backoff.of(RECHECK_DELAY, RETRY_DELAY_MAX);

  sealed interface Command {}

  /** Compare a log with the partition's registration. */
  record Check(TopicIdPartition id) implements Command {}

  private record Answered(@Nullable Throwable fault) implements Command {}

  private record ReportDue() implements Command {}

  private final SelfHealing.Parts parts;
  private final TimerScheduler<Command> timers;

  /** Replicas whose report may be out of date, or that wait for an election. */
  private final Set<TopicIdPartition> unsettled = new LinkedHashSet<>();

  /** Replicas that have reported; a new registration of the broker makes them report again. */
  private final Set<TopicIdPartition> reported = new LinkedHashSet<>();

  private long reportedInEpoch;
  private boolean busy;
  private int failures;

  private LogReporter(
      ActorContext<Command> context, TimerScheduler<Command> timers, SelfHealing.Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
  }

  /** A failure restarts the node, because only this actor knows what it has reported. */
  static Behavior<Command> create(SelfHealing.Parts parts) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new LogReporter(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Check.class, this::onCheck)
        .onMessage(ReportDue.class, message -> onReportDue())
        .onMessage(Answered.class, this::onAnswered)
        .build();
  }

  private Behavior<Command> onCheck(Check check) {
    unsettled.add(check.id());
    if (!busy) {
      // Behind the checks that are in the mailbox, so that they share a request.
      busy = true;
      timers.cancelAll();
      getContext().getSelf().tell(new ReportDue());
    }
    return this;
  }

  private Behavior<Command> onReportDue() {
    ClusterImage image = parts.image().get();
    long epoch = parts.brokerEpoch().getAsLong();
    BrokerRegistration self = BrokersImage.of(image).find(parts.self());
    List<ReportedLog> logs =
        self != null && self.epoch() == epoch ? outdated(image, epoch) : List.of();
    busy = !logs.isEmpty();
    if (busy) {
      getContext()
          .pipeToSelf(
              // The history of changes then has each report, however soon it is withdrawn.
              parts
                  .controller()
                  .onBehalfOfNode(parts.self())
                  .ask(new ReportLogs(parts.self(), epoch, logs)),
              (registration, fault) -> new Answered(fault));
    } else if (!unsettled.isEmpty() || !reported.isEmpty()) {
      timers.startSingleTimer(
          new ReportDue(), unsettled.isEmpty() ? RETRY_DELAY_MAX : RECHECK_DELAY);
    }
    return this;
  }

  private List<ReportedLog> outdated(ClusterImage image, long epoch) {
    if (epoch != reportedInEpoch) {
      reportedInEpoch = epoch;
      unsettled.addAll(reported);
    }
    List<ReportedLog> logs = new ArrayList<>();
    for (Iterator<TopicIdPartition> ids = unsettled.iterator();
        ids.hasNext() && logs.size() < LOGS_PER_REQUEST_MAX; ) {
      TopicIdPartition id = ids.next();
      PartitionRegistration partition = SelfHealing.Parts.registration(image, id, parts.self());
      ReplicaHandle replica = parts.replica(id);
      if (partition == null
          || replica == null
          || replica.status().offlineReason() == ErrorCode.KAFKA_STORAGE_ERROR) {
        ids.remove();
        reported.remove(id);
        continue;
      }
      LogReport report = reportOf(replica, partition, epoch);
      if (report != null && isNews(report, partition, image)) {
        logs.add(new ReportedLog(new PartitionRef(id.topicId(), id.partition()), report));
        reported.add(id);
      } else if (report != null) {
        ids.remove();
        if (partition.recovery().reportOf(parts.self()) == null) {
          reported.remove(id);
        }
      }
    }
    return logs;
  }

  private boolean isNews(LogReport report, PartitionRegistration partition, ClusterImage image) {
    LogReport known = partition.recovery().reportOf(parts.self());
    if (known == null) {
      return report.isSuspect() || partition.recovery().comparing();
    }
    return known.brokerEpoch() != report.brokerEpoch()
        || !known.hasSameDefects(report)
        || (report.isShort() && !known.covers(report.brokerEpoch(), report.endOffset()))
        || (partition.recovery().comparing()
            && !partition.isCurrent(known, BrokersImage.of(image)));
  }

  /**
   * Null while the log is being opened, or may still change although the partition compares its
   * logs.
   */
  private @Nullable LogReport reportOf(
      ReplicaHandle replica, PartitionRegistration partition, long epoch) {
    IdleState idle = replica.idle();
    Log log = replica.log();
    if (log == null) {
      return idle == null || idle.isNeeded()
          ? null
          : report(partition, epoch, idle.log().position(), 0, 0, List.of(), null);
    }
    if (partition.recovery().comparing() && replica.status().role() != Role.OFFLINE) {
      return null;
    }
    LogIntegrity integrity = log.integrity();
    return report(
        partition,
        epoch,
        integrity.position(),
        integrity.requiredEnd(),
        integrity.requiredEpoch(),
        integrity.damage(),
        integrity.diverged());
  }

  private LogReport report(
      PartitionRegistration partition,
      long epoch,
      LogPosition position,
      long requiredEnd,
      int requiredEpoch,
      List<OffsetRange> damage,
      @Nullable OffsetRange diverged) {
    List<OffsetAndEpoch> epochs = position.epochsUpTo(partition.leaderEpoch());
    return new LogReport(
        parts.self(),
        epoch,
        partition.leaderEpoch(),
        position.startOffset(),
        position.highWatermark(),
        position.endOffset(),
        epochs.subList(Math.max(0, epochs.size() - LogReport.ENTRIES_MAX), epochs.size()),
        requiredEnd,
        requiredEpoch,
        merged(damage),
        diverged,
        /* lossAccepted= */ false);
  }

  /** The last range of a report covers all that do not fit. */
  private static List<OffsetRange> merged(List<OffsetRange> damage) {
    if (damage.size() <= LogReport.ENTRIES_MAX) {
      return damage;
    }
    List<OffsetRange> merged = new ArrayList<>(damage.subList(0, LogReport.ENTRIES_MAX - 1));
    merged.add(new OffsetRange(damage.get(merged.size()).from(), damage.getLast().to()));
    return merged;
  }

  private Behavior<Command> onAnswered(Answered answered) {
    failures = answered.fault() == null ? 0 : failures + 1;
    Duration retryDelay = BACKOFF.pause(failures + 1);
    if (answered.fault() != null) {
      logger.info(
          "Cannot report logs to the controller ({}); retrying in {} ms",
          answered.fault().toString(),
          retryDelay.toMillis());
    }
    // After a success too: the replicas may not have the image with the report yet.
    timers.startSingleTimer(new ReportDue(), retryDelay);
    return this;
  }
}
