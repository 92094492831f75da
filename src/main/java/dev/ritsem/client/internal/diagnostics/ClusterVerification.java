package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.internal.diagnostics.ClusterState.Located;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.calls.RitsemCalls.VerifyRequest;
import dev.ritsem.wire.calls.VerificationStatus;
import dev.ritsem.wire.calls.VerificationStatus.Comparison;
import dev.ritsem.wire.calls.VerificationStatus.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code ritsem verify}: asks each broker to verify its replicas, and collects the
 * results. Thread-safe.
 */
public final class ClusterVerification {
  public static final Duration INTERVAL = Duration.ofMillis(250);

  /** After this time without a response, a broker counts as not verified. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  private final ClusterReader reader;
  private final @Nullable String topic;

  // Guarded by this.
  private final Set<Integer> asked = new HashSet<>();
  private final SortedMap<Integer, VerificationStatus> statuses = new TreeMap<>();
  private final SortedMap<Integer, String> failed = new TreeMap<>();

  /** For each broker that owes a response. */
  private final Map<Integer, Integer> pollsSinceRequest = new HashMap<>();

  /**
   * Damage in one log.
   *
   * @param remote whether it is in the remote storage, and not on the node's disk
   * @param remaining empty if it was repaired
   */
  public record Damage(
      String partition,
      int node,
      boolean remote,
      List<OffsetRange> found,
      List<OffsetRange> remaining) {}

  /**
   * The result.
   *
   * @param differences partitions whose replicas had different records
   * @param suspect partitions that still have a suspect log or lost records
   * @param unverified what could not be verified, with the reason
   */
  public record Result(
      long verifiedBytes,
      List<Damage> damage,
      List<Rebuilt> rebuilt,
      List<Comparison> differences,
      List<String> suspect,
      List<String> unverified) {
    /** Whether something is damaged now. */
    @JsonIgnore
    public boolean isDamaged() {
      return !suspect.isEmpty()
          || differences.stream().anyMatch(Comparison::remains)
          || damage.stream().anyMatch(one -> !one.remaining().isEmpty());
    }
  }

  /** The number of damaged indexes and producer snapshots of a replica, which its node rebuilds. */
  public record Rebuilt(String partition, int node, int files) {}

  /**
   * @param topic null for all
   */
  public ClusterVerification(ClusterReader reader, ClusterState state, @Nullable String topic) {
    this.reader = reader;
    this.topic = topic;
    // The user may not see all topics, so each broker may have replicas.
    Set<Integer> brokers = new HashSet<>(topic == null ? state.brokers().keySet() : Set.of());
    partitions(state).forEach(one -> brokers.addAll(one.partition().replicas()));
    for (int broker : brokers) {
      if (state.isUp(broker)) {
        asked.add(broker);
      } else {
        failed.put(broker, "it is down");
      }
    }
  }

  private Stream<Located> partitions(ClusterState state) {
    return state.partitions().filter(one -> topic == null || one.topic().name().equals(topic));
  }

  /**
   * Asks each broker for its progress, or to start; to be called every {@link #INTERVAL}. A request
   * is never repeated: a second start could replace the findings of a short verification.
   */
  public synchronized void poll() {
    for (int broker : List.copyOf(asked)) {
      int polls = pollsSinceRequest.merge(broker, 1, Integer::sum);
      if (polls == 1) {
        send(broker);
      } else if (polls > SILENCE_MAX.dividedBy(INTERVAL)) {
        giveUp(broker, "it does not respond");
      }
    }
  }

  private void send(int broker) {
    VerifyRequest request = new VerifyRequest(topic, !statuses.containsKey(broker));
    Callbacks.onComplete(
        reader
            .call(broker, RitsemCalls.VERIFY_REPLICAS, request)
            .thenAccept(status -> update(broker, status)),
        (done, failure) -> {
          if (failure != null) {
            giveUp(broker, ClusterReader.reason(failure, "the user", AclOperation.ALTER));
          }
        });
  }

  private synchronized void update(int broker, VerificationStatus status) {
    pollsSinceRequest.remove(broker);
    if (statuses.getOrDefault(broker, status).sinceMs() == status.sinceMs()) {
      statuses.put(broker, status);
    } else {
      giveUp(broker, "it has restarted");
    }
  }

  private synchronized void giveUp(int broker, String reason) {
    asked.remove(broker);
    failed.put(broker, reason);
  }

  /** Whether each broker has started or failed, so that the total is known. */
  public synchronized boolean hasStarted() {
    return statuses.keySet().containsAll(asked);
  }

  /** Whether each broker has finished or failed. */
  public synchronized boolean isDone() {
    return hasStarted()
        && statuses.entrySet().stream()
            .allMatch(one -> !asked.contains(one.getKey()) || one.getValue().pending() == 0);
  }

  public synchronized long totalBytes() {
    return statuses.values().stream().mapToLong(VerificationStatus::totalBytes).sum();
  }

  public synchronized long verifiedBytes() {
    return statuses.values().stream().mapToLong(VerificationStatus::verifiedBytes).sum();
  }

  /** The result as of the last poll. */
  public synchronized Result result(ClusterState state, Set<TopicPartition> suspects) {
    List<Damage> damage = new ArrayList<>();
    List<String> unverified = new ArrayList<>();
    failed.forEach((node, reason) -> unverified.add("node %s: %s".formatted(node, reason)));
    statuses.forEach((node, status) -> collect(node, status, damage, unverified));
    // A broker has no replica for a log in a directory that was unusable at its start.
    partitions(state)
        .forEach(one ->
            one.partition().offline().stream()
                .filter(node -> !failed.containsKey(node))
                .forEach(node ->
                    unverified.add(
                        "%s on node %s: the replica is offline".formatted(one.name(), node))));
    damage.sort(Comparator.comparing(Damage::partition));
    return new Result(
        verifiedBytes(),
        damage,
        rebuilt(),
        statuses.values().stream()
            .flatMap(status -> status.comparisons().stream())
            .filter(one -> !one.differing().isEmpty())
            .distinct()
            .sorted(Comparator.comparing(Comparison::partition))
            .toList(),
        partitions(state).filter(one -> suspects.contains(one.id())).map(Located::name).toList(),
        unverified.stream().distinct().toList());
  }

  private List<Rebuilt> rebuilt() {
    List<Rebuilt> rebuilt = new ArrayList<>();
    statuses.forEach((node, status) ->
        status.findings().stream()
            .filter(one -> one.rebuiltFiles() > 0)
            .forEach(one -> rebuilt.add(new Rebuilt(one.partition(), node, one.rebuiltFiles()))));
    rebuilt.sort(Comparator.comparing(Rebuilt::partition));
    return rebuilt;
  }

  private static void collect(
      int node, VerificationStatus status, List<Damage> damage, List<String> unverified) {
    for (Finding one : status.findings()) {
      if (!one.found().isEmpty() || !one.remaining().isEmpty()) {
        damage.add(new Damage(one.partition(), node, one.remote(), one.found(), one.remaining()));
      }
      if (one.failure() != null) {
        unverified.add(
            "%s %s: %s".formatted(one.partition(), place(node, one.remote()), one.failure()));
      }
    }
    for (Comparison one : status.comparisons()) {
      if (one.failure() != null) {
        unverified.add("%s was not compared: %s".formatted(one.partition(), one.failure()));
      }
    }
    if (status.omitted() > 0) {
      unverified.add(
          "node %s: the results for %s did not fit in the response; verify one topic at a time"
              .formatted(node, HealthRules.count(status.omitted(), "more log")));
    }
  }

  /** For example {@code on node 2}. */
  public static String place(int node, boolean remote) {
    return remote ? "in remote storage" : "on node " + node;
  }
}
