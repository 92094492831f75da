package dev.ritsem.broker.server.transaction;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.broker.coordinator.transaction.PendingMarkers;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.MarkerOfPartition;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.transaction.BrokerBatches.Batch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The transaction markers that the coordinators of this broker have decided on and that are not
 * written yet. Decides which broker each goes to, and when to retry. A marker is retried until its
 * partition has it, the metadata have it for a deleted partition, the partition was purged, a newer
 * producer epoch or coordinator epoch was there already, or {@link #forget} is called. Pure and not
 * thread-safe.
 *
 * <p>The number of transactions is bounded by what the coordinators have in memory, that of
 * requests in flight by {@link BrokerBatches}.
 */
final class MarkerCore {
  static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(20), Duration.ofSeconds(1));

  private static final int RECORDED_AT_ONCE_MAX = 1_000;

  /** A version that no image reaches. */
  private static final long NOT_KNOWN = Long.MAX_VALUE;

  private final Map<String, Pending> pending = new HashMap<>();
  private final BrokerBatches<Marker> batches =
      new BrokerBatches<>(marker -> marker.partitions().size(), marker -> isWanted(marker.of()));
  private final PriorityQueue<Retry> retries =
      new PriorityQueue<>(Comparator.comparingLong(Retry::atMs));

  /** All markers are written; the coordinator must be notified. */
  private final List<PendingMarkers> done = new ArrayList<>();

  /** Transactions with partitions that the image lacks, to ask the controller for its version. */
  private final Set<Pending> doubtful = new LinkedHashSet<>();

  /** Transactions that the pending question to the controller is for; empty if none is pending. */
  private Set<Pending> askedFor = Set.of();

  /** Transactions with markers that the controller must record for deleted partitions. */
  private final Set<Pending> unrecorded = new LinkedHashSet<>();

  private boolean isRecording;

  private ClusterImage image = ClusterImage.EMPTY;

  /** One transaction. */
  static final class Pending {
    private final PendingMarkers markers;
    private final Set<TopicPartition> missing;

    /**
     * A partition that is missing in an image of this version or a later one was deleted. In an
     * older image it may be missing because it was not created yet.
     */
    private long believedFrom = NOT_KNOWN;

    private int failures;

    Pending(PendingMarkers markers) {
      this.markers = markers;
      this.missing = new TreeSet<>(markers.partitions());
    }
  }

  /** The marker of one transaction, for partitions that one broker leads. */
  record Marker(Pending of, List<TopicPartition> partitions) {
    TransactionEnd end() {
      return of.markers.end();
    }
  }

  /**
   * @param partitions empty: the coordinator is notified again
   */
  private record Retry(long atMs, Pending of, List<TopicPartition> partitions) {}

  /**
   * The next actions.
   *
   * @param requests to send; {@link #answered} must follow for each
   * @param done transactions whose coordinator must be notified; {@link #notified} must follow
   * @param asksVersion whether to request the image version that contains everything committed so
   *     far from the controller; {@link #versionKnown} or {@link #versionNotKnown} must follow
   */
  record Steps(List<Batch<Marker>> requests, List<PendingMarkers> done, boolean asksVersion) {}

  /** Adds a transaction. It replaces an earlier one of its transactional id. */
  void send(PendingMarkers markers, long nowMs) {
    Pending one = new Pending(markers);
    pending.put(markers.transactionalId(), one);
    if (one.missing.isEmpty()) {
      done.add(markers);
    } else {
      route(one, List.copyOf(one.missing), nowMs);
    }
  }

  /** The coordinator of that epoch has stopped. The next one sends all markers again. */
  void forget(String transactionalId, int coordinatorEpoch) {
    pending.computeIfPresent(
        transactionalId,
        (id, one) -> one.markers.coordinatorEpoch() == coordinatorEpoch ? null : one);
  }

  /** Whether no marker is pending. */
  boolean isIdle() {
    return pending.isEmpty();
  }

  void imageChanged(ClusterImage now) {
    image = now;
  }

  /** An image of this version contains everything that was committed at the time of the request. */
  void versionKnown(long version) {
    askedFor.forEach(one -> one.believedFrom = version);
    askedFor = Set.of();
  }

  /** The next retry of those partitions requests the version again. */
  void versionNotKnown() {
    askedFor = Set.of();
  }

  /**
   * A request was answered or has failed.
   *
   * @param errors by producer id and partition; markers that are missing are sent again
   */
  void answered(
      Batch<Marker> request, Map<Long, Map<TopicPartition, ErrorCode>> errors, long nowMs) {
    batches.ended(request);
    for (Marker marker : request.items()) {
      Map<TopicPartition, ErrorCode> ofProducer =
          errors.getOrDefault(marker.end().producerId(), Map.of());
      List<TopicPartition> again = new ArrayList<>();
      for (TopicPartition partition : marker.partitions()) {
        if (!settles(ofProducer.getOrDefault(partition, ErrorCode.NETWORK_EXCEPTION))) {
          again.add(partition);
        } else if (isWanted(marker.of())) {
          marker.of().missing.remove(partition);
        }
      }
      conclude(marker.of(), again, nowMs);
    }
  }

  /**
   * Whether a partition is done. After a newer coordinator epoch or producer epoch, the transaction
   * has ended there already. A topic that takes no markers never had a part in it.
   */
  private static boolean settles(ErrorCode error) {
    return switch (error) {
      case NONE, INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED, INVALID_TOPIC_EXCEPTION ->
          true;
      default -> false;
    };
  }

  private void conclude(Pending one, List<TopicPartition> again, long nowMs) {
    if (!isWanted(one)) {
      return;
    }
    if (!again.isEmpty()) {
      retry(one, again, nowMs);
    } else if (one.missing.isEmpty()) {
      done.add(one.markers);
    }
  }

  /**
   * The coordinator has responded to the notification that all markers are written. After any other
   * error than NOT_COORDINATOR it is notified again.
   */
  void notified(PendingMarkers markers, ErrorCode error, long nowMs) {
    Pending one = pending.get(markers.transactionalId());
    if (one == null || !one.markers.equals(markers)) {
      return;
    }
    if (error == ErrorCode.NONE || error == ErrorCode.NOT_COORDINATOR) {
      pending.remove(markers.transactionalId());
    } else {
      retry(one, List.of(), nowMs);
    }
  }

  /** Returns the next actions, once. */
  Steps steps(long nowMs) {
    for (Retry retry = retries.peek();
        retry != null && retry.atMs() <= nowMs;
        retry = retries.peek()) {
      retries.remove();
      if (!isWanted(retry.of())) {
        continue;
      }
      if (retry.partitions().isEmpty()) {
        done.add(retry.of().markers);
      } else {
        route(retry.of(), retry.partitions(), nowMs);
      }
    }
    List<PendingMarkers> toNotify = List.copyOf(done);
    done.clear();
    return new Steps(batches.take(), toNotify, asksVersion());
  }

  private boolean asksVersion() {
    if (!askedFor.isEmpty()) {
      return false;
    }
    askedFor = doubtful.stream().filter(this::isWanted).collect(Collectors.toSet());
    doubtful.clear();
    return !askedFor.isEmpty();
  }

  /**
   * The markers that the controller must record now. Unless there are none, {@link #recordingEnded}
   * must follow. The next retry finds them in the image, or brings them here again.
   */
  List<MarkerOfPartition> takeUnrecorded() {
    if (isRecording || unrecorded.isEmpty()) {
      return List.of();
    }
    List<MarkerOfPartition> markers =
        unrecorded.stream()
            .filter(this::isWanted)
            .flatMap(
                one -> one.missing.stream().flatMap(partition -> toRecord(one, partition).stream()))
            .limit(RECORDED_AT_ONCE_MAX)
            .toList();
    unrecorded.clear();
    isRecording = !markers.isEmpty();
    return markers;
  }

  /** The controller has responded, or the request has failed. */
  void recordingEnded() {
    isRecording = false;
  }

  private Optional<MarkerOfPartition> toRecord(Pending one, TopicPartition partition) {
    TransactionEnd marker = one.markers.end();
    return Optional.ofNullable(DeletedTopicsImage.of(image).missing(partition, marker))
        .map(deleted -> new MarkerOfPartition(deleted, marker));
  }

  /** When the next retry is due; {@link Long#MAX_VALUE} if none is. */
  long nextDeadlineMs() {
    Retry first = retries.peek();
    return first == null ? Long.MAX_VALUE : first.atMs();
  }

  /** Groups partitions by leader. A deleted one is done once the image has its marker. */
  private void route(Pending one, Collection<TopicPartition> partitions, long nowMs) {
    Map<BrokerId, List<TopicPartition>> byLeader = new LinkedHashMap<>();
    List<TopicPartition> later = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      PartitionRegistration registration = TopicsImage.of(image).partition(partition);
      BrokerId leader = registration == null ? null : registration.leader();
      if (registration == null && image.version() < one.believedFrom) {
        later.add(partition);
        doubt(one);
      } else if (registration == null && toRecord(one, partition).isPresent()) {
        later.add(partition);
        unrecorded.add(one);
      } else if (registration == null) {
        one.missing.remove(partition);
      } else if (leader == null || !BrokersImage.of(image).isActive(leader)) {
        later.add(partition);
      } else {
        byLeader.computeIfAbsent(leader, first -> new ArrayList<>()).add(partition);
      }
    }
    byLeader.forEach((leader, led) -> offer(one, leader, led));
    conclude(one, later, nowMs);
  }

  private void doubt(Pending one) {
    if (one.believedFrom == NOT_KNOWN && !askedFor.contains(one)) {
      doubtful.add(one);
    }
  }

  private void offer(Pending one, BrokerId leader, List<TopicPartition> led) {
    for (int from = 0; from < led.size(); from += BrokerBatches.SIZE_MAX) {
      int to = Math.min(led.size(), from + BrokerBatches.SIZE_MAX);
      batches.offer(
          leader, one.markers.account(), new Marker(one, List.copyOf(led.subList(from, to))));
    }
  }

  private void retry(Pending one, List<TopicPartition> partitions, long nowMs) {
    long pauseMs = BACKOFF.pauseMs(++one.failures);
    retries.add(new Retry(nowMs + pauseMs, one, List.copyOf(partitions)));
  }

  private boolean isWanted(Pending one) {
    return pending.get(one.markers.transactionalId()) == one;
  }
}
