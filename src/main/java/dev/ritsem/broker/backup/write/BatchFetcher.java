package dev.ritsem.broker.backup.write;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot.Range;
import dev.ritsem.broker.backup.ClusterTopology;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.routing.ClusterClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;

/**
 * Fetches partitions up to the offsets of a point, from all leaders at once. It is an ordinary
 * consumer, so the source's quotas apply.
 */
final class BatchFetcher {
  private static final int ROUND_BYTES_MAX = 8 << 20;
  private static final int RESPONSE_BYTES_MIN = 1 << 20;

  /** Only tiered records are not there at once. */
  private static final int WAIT_MS = 500;

  private static final long RETRY_MS = 100;

  private final ClusterClient cluster;
  private final BackupThreads threads;
  private final Duration patience;
  private final Consumer<PartitionCopyCore.Taken> output;

  /** In the order of their next turn, because a response ends when it is full. */
  private final Set<PartitionCopyCore> waiting = new LinkedHashSet<>();

  private final Map<PartitionCopyCore, String> failures = new HashMap<>();
  private ClusterTopology topology;

  private record Fetched(short errorCode, boolean diverges, ByteBuffer bytes, long highWatermark) {}

  /**
   * @param patience how long no partition may make progress before the rest is given up
   */
  BatchFetcher(
      ClusterClient cluster,
      BackupThreads threads,
      ClusterTopology topology,
      Duration patience,
      Consumer<PartitionCopyCore.Taken> output) {
    this.cluster = cluster;
    this.threads = threads;
    this.topology = topology;
    this.patience = patience;
    this.output = output;
  }

  /**
   * Returns when all partitions are done.
   *
   * @param afterRound runs whenever the output has all that the partitions have taken
   */
  void fetch(List<PartitionCopyCore> partitions, Runnable afterRound) {
    partitions.stream().filter(one -> !one.isDone()).forEach(waiting::add);
    long progressMs = threads.elapsedMs();
    while (!waiting.isEmpty()) {
      failures.clear();
      if (round()) {
        afterRound.run();
        progressMs = threads.elapsedMs();
      } else if (threads.elapsedMs() - progressMs >= patience.toMillis()) {
        waiting.forEach(
            one -> one.giveUp(missing(failures.getOrDefault(one, "the leader sends none"))));
        return;
      } else {
        threads.pauseMs(RETRY_MS);
      }
      if (!failures.isEmpty()) {
        lookUpLeaders();
      }
    }
  }

  private static String missing(String why) {
    return "the newest records are missing (%s)".formatted(why);
  }

  private void lookUpLeaders() {
    try {
      topology = ClusterTopology.read(cluster, threads);
    } catch (KafkaException e) {
      // The known leaders are tried again, and their errors are reported.
    }
  }

  /** Returns whether any partition has made progress. */
  private boolean round() {
    Map<BrokerId, List<PartitionCopyCore>> byLeader = new TreeMap<>();
    for (PartitionCopyCore one : waiting) {
      Wanted leader = topology.leaderOf(refOf(one));
      if (leader == null) {
        failures.put(one, "no leader");
      } else {
        byLeader.computeIfAbsent(leader.leader(), first -> new ArrayList<>()).add(one);
      }
    }
    int bytesMax = Math.max(RESPONSE_BYTES_MIN, ROUND_BYTES_MAX / Math.max(1, byLeader.size()));
    Map<BrokerId, CompletionStage<Map<PartitionRef, Fetched>>> responses = new TreeMap<>();
    byLeader.forEach((leader, own) ->
        responses.put(
            leader,
            cluster
                .at(leader, ApiKeys.FETCH, request(own, bytesMax), FetchResponseData.class)
                .thenApply(BatchFetcher::copy)));
    boolean hasProgress = false;
    for (var own : byLeader.entrySet()) {
      hasProgress |= apply(own.getValue(), Objects.requireNonNull(responses.get(own.getKey())));
    }
    return hasProgress;
  }

  private static PartitionRef refOf(PartitionCopyCore one) {
    return new PartitionRef(one.id().topicId(), one.id().partition());
  }

  private int leaderEpochOf(PartitionCopyCore one) {
    return Objects.requireNonNull(topology.leaderOf(refOf(one))).leaderEpoch();
  }

  private FetchRequestData request(List<PartitionCopyCore> partitions, int bytesMax) {
    List<FetchTopic> topics = new ArrayList<>();
    for (PartitionCopyCore one : partitions) {
      Uuid topicId = WireIds.uuid(one.id().topicId());
      if (topics.isEmpty() || !topics.getLast().topicId().equals(topicId)) {
        topics.add(new FetchTopic().setTopic(one.id().topic()).setTopicId(topicId));
      }
      topics.getLast().partitions().add(one.request(leaderEpochOf(one)));
    }
    return new FetchRequestData()
        .setMaxWaitMs(WAIT_MS)
        .setMinBytes(1)
        .setMaxBytes(bytesMax)
        .setSessionEpoch(FetchMetadata.FINAL_EPOCH)
        .setTopics(topics);
  }

  /** The records of a response are valid only until its callback returns. */
  private static Map<PartitionRef, Fetched> copy(FetchResponseData response) {
    try {
      Errors.forCode(response.errorCode()).maybeThrow();
      Map<PartitionRef, Fetched> all = new HashMap<>();
      for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
        if (topic.topicId().equals(Uuid.ZERO_UUID)) {
          throw new UnsupportedVersionException("a backup needs Apache Kafka 3.1 or later");
        }
        for (FetchResponseData.PartitionData one : topic.partitions()) {
          all.put(
              new PartitionRef(WireIds.topicId(topic.topicId()), one.partitionIndex()),
              new Fetched(
                  one.errorCode(),
                  one.divergingEpoch().epoch() >= 0,
                  WireRecords.copyOf(one.records()),
                  one.highWatermark()));
        }
      }
      return all;
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  private boolean apply(
      List<PartitionCopyCore> partitions, CompletionStage<Map<PartitionRef, Fetched>> response) {
    Map<PartitionRef, Fetched> all;
    try {
      all = threads.await(response);
    } catch (KafkaException e) {
      partitions.forEach(one -> failures.put(one, CompletionCause.messageOf(e)));
      return false;
    }
    boolean hasProgress = false;
    for (PartitionCopyCore one : partitions) {
      Range before = one.range();
      // A source that throttles sends no partitions.
      Optional.ofNullable(all.get(refOf(one))).ifPresent(fetched -> apply(one, fetched));
      if (one.isDone() || !one.range().equals(before)) {
        hasProgress = true;
        waiting.remove(one);
      }
      if (!one.isDone()) {
        waiting.add(one);
      }
    }
    return hasProgress;
  }

  private void apply(PartitionCopyCore one, Fetched fetched) {
    Errors error = Errors.forCode(fetched.errorCode());
    if (error == Errors.OFFSET_OUT_OF_RANGE) {
      one.giveUp("records were deleted before they were copied");
    } else if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
      one.giveUp(missing(error.name()));
    } else if (error != Errors.NONE) {
      failures.put(one, error.name());
    } else if (fetched.diverges()) {
      one.diverged();
    } else {
      try {
        Optional.ofNullable(
                one.fetched(
                    fetched.bytes(), fetched.highWatermark(), leaderEpochOf(one), threads.nowMs()))
            .ifPresent(output);
      } catch (CorruptRecordException e) {
        failures.put(one, CompletionCause.messageOf(e));
      }
    }
  }
}
