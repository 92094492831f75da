package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.DemoteBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides which brokers are sick although they send heartbeats. A <em>demoted</em> broker hands
 * over its leaderships and leaves the ISRs, but keeps what no other replica can take. A broker is
 * demoted
 *
 * <ul>
 *   <li>when a disk or an event loop takes over a second for a small task, for three seconds on
 *       end, and ten times as long as on the median of the other brokers;
 *   <li>when most of the brokers that follow it cannot connect to it, or all followers of one
 *       partition, if they are several and could go on without it;
 *   <li>when a log directory is full, unless another broker is down: then offset commits and its
 *       other directories may need it in their ISRs.
 * </ul>
 *
 * <p>At most half of the brokers are demoted. One is restored after it has been well for ten
 * seconds. Without its load any broker looks well, so that time doubles with each relapse.
 *
 * <p>A new controller takes the time before its start from the reports: see {@link #duration}.
 *
 * <p>Times are in nanoseconds.
 */
final class DemotionCore {
  static final int SLOW_MS = 1_000;
  static final Duration SLOW_FOR = Duration.ofSeconds(3);
  static final Duration WELL_FOR = Duration.ofSeconds(10);

  private static final int TIMES_THE_OTHERS = 10;

  /** So the longest wait is about ten minutes. */
  private static final int DOUBLINGS_MAX = 6;

  /** A demotion so long after the last one is no relapse. */
  private static final Duration RELAPSE_WITHIN = Duration.ofHours(1);

  /** Reports must outlast a heartbeat, because the first after a pause is out of date. */
  private final long confirmationNanos;

  private final long sessionNanos;
  private final Map<BrokerId, Patient> patients = new TreeMap<>();
  private ClusterImage image = ClusterImage.EMPTY;

  /** By leader; computed when they are first needed for an image. */
  private @Nullable Map<BrokerId, Following> followers;

  /**
   * Who follows one leader.
   *
   * @param brokers the replicas of all its partitions
   * @param successors the replicas of each partition that has an in-sync follower; for a demoted
   *     broker also of each partition that it could lead again
   */
  private record Following(Set<BrokerId> brokers, Set<List<BrokerId>> successors) {
    Following() {
      this(new HashSet<>(), new HashSet<>());
    }
  }

  /** One registration of a broker. */
  private static final class Patient {
    private final long brokerEpoch;
    private final long firstSeenAt;
    private BrokerCondition condition = BrokerCondition.WELL;
    private long reportedAt;

    /** Null while the broker is well. */
    private @Nullable Complaint complaint;

    /** When {@link #complaint} last changed between null and not null. */
    private long since;

    private @Nullable Long requestedAt;
    private @Nullable Long demotedAt;
    private int relapses;

    Patient(long brokerEpoch, long now) {
      this.brokerEpoch = brokerEpoch;
      this.firstSeenAt = now;
      this.since = now;
    }
  }

  private enum Complaint {
    SLOW_DISK("a disk is stalled or very slow"),
    SLOW_LOOP("an event loop is stalled or very slow"),
    UNREACHABLE("other brokers cannot connect to it"),
    FULL("a disk is full");

    private final String text;

    Complaint(String text) {
      this.text = text;
    }
  }

  DemotionCore(ClusterTimings timings) {
    this.confirmationNanos = timings.heartbeat().toNanos() * 3 / 2;
    this.sessionNanos = timings.session().toNanos();
  }

  void imageChanged(ClusterImage next) {
    image = next;
    followers = null;
    patients.entrySet().removeIf(one -> !isActive(one.getKey(), one.getValue().brokerEpoch));
  }

  private boolean isActive(BrokerId id, long brokerEpoch) {
    BrokerRegistration broker = BrokersImage.of(image).find(id);
    return broker != null
        && broker.epoch() == brokerEpoch
        && !broker.fenced()
        && !broker.inControlledShutdown();
  }

  void received(SessionHeartbeat heartbeat, long now) {
    if (isActive(heartbeat.broker(), heartbeat.brokerEpoch())) {
      Patient patient =
          patients.computeIfAbsent(
              heartbeat.broker(), first -> new Patient(heartbeat.brokerEpoch(), now));
      patient.condition = heartbeat.condition();
      patient.reportedAt = now;
    }
  }

  /**
   * The demotions and restorations to request now. Each is repeated if the image does not show it.
   */
  List<DemoteBroker> due(long now) {
    List<DemoteBroker> due = new ArrayList<>(0);
    patients.forEach((id, patient) -> {
      Complaint complaint = complaintAbout(id, patient, now);
      if ((complaint == null) != (patient.complaint == null)) {
        patient.since = now;
      }
      patient.complaint = complaint;
      String reason = isRequested(patient, now) ? null : decide(id, patient, now);
      if (reason != null) {
        patient.requestedAt = now;
        due.add(new DemoteBroker(id, patient.brokerEpoch, reason));
      }
    });
    return due;
  }

  private boolean isRequested(Patient patient, long now) {
    Long requestedAt = patient.requestedAt;
    return requestedAt != null && now - requestedAt < sessionNanos;
  }

  /** The reason for a demotion; empty for a restoration; null if nothing is to change. */
  private @Nullable String decide(BrokerId id, Patient patient, long now) {
    Complaint complaint = patient.complaint;
    if (isDemoted(id)) {
      boolean isNeeded = patient.condition.isFull() && !areAllUp();
      long wellFor = WELL_FOR.toNanos() << patient.relapses;
      return complaint == null && (isNeeded || duration(id, patient, now) >= wellFor) ? "" : null;
    }
    boolean isSlow = complaint == Complaint.SLOW_DISK || complaint == Complaint.SLOW_LOOP;
    if (complaint == null
        || duration(id, patient, now) < (isSlow ? SLOW_FOR.toNanos() : confirmationNanos)
        || now - patient.reportedAt > confirmationNanos
        || !hasRoomForAnother(id, now)) {
      return null;
    }
    Long last = patient.demotedAt;
    boolean isRelapse = last != null && now - last < RELAPSE_WITHIN.toNanos();
    patient.relapses = isRelapse ? Math.min(DOUBLINGS_MAX, patient.relapses + 1) : 0;
    patient.demotedAt = now;
    return complaint.text;
  }

  /**
   * For how long the broker has been sick, or well. If it has been so since the first reports
   * arrived, it began when the symptoms last changed: its own, or those of half of the others.
   */
  private long duration(BrokerId id, Patient patient, long now) {
    long watched = now - patient.since;
    if (watched < confirmationNanos || patient.since - patient.firstSeenAt >= sessionNanos) {
      return watched;
    }
    int[] others = sortedWithout(id, BrokerCondition::steadyMs);
    int othersMs = others.length == 0 ? 0 : others[(others.length - 1) / 2];
    int reportedMs = Math.min(patient.condition.steadyMs(), othersMs);
    return Math.max(watched, TimeUnit.MILLISECONDS.toNanos(reportedMs));
  }

  private boolean areAllUp() {
    return BrokersImage.of(image).byId().values().stream().noneMatch(BrokerRegistration::fenced);
  }

  private boolean isDemoted(BrokerId id) {
    return BrokersImage.of(image).isDemoted(id);
  }

  private boolean hasRoomForAnother(BrokerId id, long now) {
    long demoted =
        patients.entrySet().stream()
            .filter(one -> !one.getKey().equals(id))
            .filter(one -> isDemoted(one.getKey()) || isRequested(one.getValue(), now))
            .count();
    return demoted < patients.size() / 2;
  }

  private @Nullable Complaint complaintAbout(BrokerId id, Patient patient, long now) {
    BrokerCondition condition = patient.condition;
    if (condition.delayMs() >= SLOW_MS
        && condition.delayMs() / TIMES_THE_OTHERS >= medianDelayMsWithout(id)) {
      // A loop that writes to a stalled disk stalls with it.
      return condition.diskDelayMs() >= SLOW_MS ? Complaint.SLOW_DISK : Complaint.SLOW_LOOP;
    } else if (condition.isFull() && areAllUp()) {
      return Complaint.FULL;
    }
    return isUnreachable(id, now) ? Complaint.UNREACHABLE : null;
  }

  /** The higher one of two in the middle. */
  private int medianDelayMsWithout(BrokerId id) {
    int[] others = sortedWithout(id, BrokerCondition::delayMs);
    return others.length == 0 ? Integer.MAX_VALUE : others[others.length / 2];
  }

  private int[] sortedWithout(BrokerId id, ToIntFunction<BrokerCondition> figure) {
    return patients.entrySet().stream()
        .filter(one -> !one.getKey().equals(id))
        .mapToInt(one -> figure.applyAsInt(one.getValue().condition))
        .sorted()
        .toArray();
  }

  /** All brokers try to reach a demoted one, because none may follow it. */
  private boolean isUnreachable(BrokerId id, long now) {
    Set<BrokerId> complaining = new HashSet<>();
    patients.forEach((other, witness) -> {
      if (witness.condition.unreachable().contains(id)
          && witness.condition.delayMs() < SLOW_MS
          && now - witness.reportedAt <= sessionNanos) {
        complaining.add(other);
      }
    });
    if (complaining.isEmpty()) {
      return false;
    }
    Set<BrokerId> witnesses = new HashSet<>(patients.keySet());
    witnesses.remove(id);
    if (!isDemoted(id)) {
      witnesses.retainAll(followersOf(id).brokers());
    }
    complaining.retainAll(witnesses);
    return complaining.size() > witnesses.size() / 2
        || followersOf(id).successors().stream()
            .anyMatch(replicas -> missOnlyTheirLeader(replicas, id, complaining));
  }

  /** Such a partition takes no writes, however many other brokers reach its leader. */
  private boolean missOnlyTheirLeader(
      List<BrokerId> replicas, BrokerId leader, Set<BrokerId> complaining) {
    List<BrokerId> active =
        replicas.stream().filter(one -> !one.equals(leader) && patients.containsKey(one)).toList();
    return active.size() > 1
        && complaining.containsAll(active)
        && active.stream()
            .map(one -> Objects.requireNonNull(patients.get(one)).condition.unreachable())
            .allMatch(missed -> Collections.disjoint(missed, active));
  }

  private Following followersOf(BrokerId leader) {
    Map<BrokerId, Following> known = followers;
    if (known == null) {
      known = new HashMap<>();
      for (TopicImage topic : TopicsImage.of(image).all()) {
        for (PartitionRegistration partition : topic.partitions()) {
          Following following = known.computeIfAbsent(partition.leader(), first -> new Following());
          following.brokers().addAll(partition.replicas());
          if (partition.isr().size() > 1) {
            following.successors().add(partition.replicas());
          }
          for (BrokerId replica : partition.replicas()) {
            if (isDemoted(replica)) {
              known
                  .computeIfAbsent(replica, first -> new Following())
                  .successors()
                  .add(partition.replicas());
            }
          }
        }
      }
      followers = known;
    }
    return known.computeIfAbsent(leader, idle -> new Following());
  }
}
