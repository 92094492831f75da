package dev.ritsem.broker.link;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.copy.PartitionOffsets;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.link.MirrorPartitionCore.Position;
import dev.ritsem.broker.metadata.link.LinkRequest.StopMirror;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.broker.metadata.link.MirrorStop;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.MirrorAppend;
import dev.ritsem.wire.calls.LinksReport.Progress;
import dev.ritsem.wire.protocol.WireIds;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.transport.BoundedLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the records of one link's partitions that this broker leads, with one fetch at a time for
 * each broker of the source. It is an ordinary consumer there, so the source's quotas apply. On the
 * link's thread.
 */
final class MirrorFetcher {
  private static final Logger logger = LoggerFactory.getLogger(MirrorFetcher.class);

  private static final int WAIT_MS = 500;

  /** While other partitions are about to be ready. */
  private static final int SHORT_WAIT_MS = 20;

  /** A source that responds at once without news is not asked more often. */
  private static final int ROUND_MS_MIN = 20;

  /** Of all responses that are in memory, except for a first batch that is larger. */
  private static final int IN_FLIGHT_BYTES_MAX =
      (int) Math.min(16 << 20, OperationLimit.FETCHED_BATCHES.bytes() / 4);

  private final String link;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final SourceCluster source;
  private final BoundedLog log;

  /** In the order of their next turn, because a response ends when it is full. */
  private final Map<TopicIdPartition, MirrorPartitionCore> partitions = new LinkedHashMap<>();

  private final Set<BrokerId> busyBrokers = new HashSet<>();
  private final Set<TopicIdPartition> busy = new HashSet<>();
  private final Set<TopicIdPartition> awaitingFollowers = new HashSet<>();
  private boolean isLookingUp;
  private boolean isStopping;

  /** A partition in a request. */
  private record Read(MirrorPartitionCore core, Partition replica, Position at) {
    TopicIdPartition source() {
      return new TopicIdPartition(
          core.mirror().sourceId(), core.mirror().sourceTopic(), core.id().partition());
    }
  }

  MirrorFetcher(String link, RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.link = link;
    this.node = node;
    this.thread = thread;
    this.source = source;
    this.log = new BoundedLog(logger, node.clock());
  }

  /** Takes the partitions that an image gives this broker. */
  void follow(List<Mirrored> mirrors) {
    Set<TopicIdPartition> led = new HashSet<>();
    for (Mirrored one : mirrors) {
      Set<Integer> stopped = one.mirror().stoppedPartitions();
      for (int number = 0; number < one.topic().partitions().size(); number++) {
        if (node.self().equals(one.topic().leader(number)) && !stopped.contains(number)) {
          TopicIdPartition id = new TopicIdPartition(one.topic().id(), one.topic().name(), number);
          partitions
              .computeIfAbsent(id, first -> new MirrorPartitionCore(id, one.mirror()))
              .mirrorIs(one.mirror());
          led.add(id);
        }
      }
    }
    partitions.keySet().retainAll(led);
    awaitingFollowers.retainAll(led);
  }

  void close() {
    partitions.clear();
    source.close();
  }

  List<Progress> progress() {
    long nowMs = node.clock().nowMs();
    return partitions.values().stream()
        .flatMap(core -> Stream.ofNullable(readOf(core)))
        .map(read -> read.core().progress(read.at().log(), nowMs))
        .toList();
  }

  /** Sends the requests that are due. */
  void proceed() {
    long nowMs = node.clock().nowMs();
    List<MirrorPartitionCore> withoutLeader = new ArrayList<>();
    Map<BrokerId, List<Read>> byLeader = new TreeMap<>();
    for (MirrorPartitionCore core : partitions.values()) {
      Read read = core.isReady(nowMs) && !busy.contains(core.id()) ? readOf(core) : null;
      if (read == null || awaitsFollowers(read)) {
        continue;
      }
      BrokerId leader = core.leader();
      if (leader != null) {
        byLeader.computeIfAbsent(leader, first -> new ArrayList<>()).add(read);
      } else {
        withoutLeader.add(core);
      }
    }
    lookUpLeaders(withoutLeader);
    long sourceBrokers =
        partitions.values().stream().map(MirrorPartitionCore::leader).distinct().count();
    byLeader.forEach((leader, reads) -> {
      if (busyBrokers.add(leader)) {
        beginRound(leader, reads, (int) (IN_FLIGHT_BYTES_MAX / sourceBrokers));
      }
    });
    reportStops();
  }

  /** Null unless the replica leads now. */
  private @Nullable Read readOf(MirrorPartitionCore core) {
    Partition replica = node.replicas().find(core.id().topicId(), core.id().partition());
    PartitionView view = replica == null ? null : replica.view();
    return replica != null && view != null && view.role() == Role.LEADER && view.log() != null
        ? new Read(core, replica, new Position(view.leaderEpoch(), view.log(), view.config()))
        : null;
  }

  private boolean awaitsFollowers(Read read) {
    TopicIdPartition id = read.core().id();
    boolean waits = read.core().awaitsFollowers(read.at());
    if (waits && awaitingFollowers.add(id)) {
      var _ =
          read.replica()
              .awaitProgress(
                  read.at().log().highWatermark(),
                  /* readCommitted= */ false,
                  () ->
                      thread.execute(() -> {
                        awaitingFollowers.remove(id);
                        proceed();
                      }));
    }
    return waits;
  }

  private void lookUpLeaders(List<MirrorPartitionCore> wanted) {
    if (wanted.isEmpty() || isLookingUp) {
      return;
    }
    isLookingUp = true;
    List<String> topics =
        wanted.stream().map(core -> core.mirror().sourceTopic()).distinct().toList();
    Callbacks.onComplete(
        source.ask(cluster -> cluster.metadata(topics)),
        (metadata, failure) -> {
          isLookingUp = false;
          if (metadata == null) {
            failed(wanted, Objects.requireNonNull(failure));
            reconnectIfUnused();
          } else {
            takeLeaders(metadata, wanted);
          }
          proceed();
        },
        thread);
  }

  private void reconnectIfUnused() {
    if (busyBrokers.isEmpty()) {
      source.reconnect();
    }
  }

  private void takeLeaders(MetadataResponseData metadata, List<MirrorPartitionCore> cores) {
    Map<String, MetadataResponseTopic> topics = new HashMap<>();
    Map<TopicPartition, MetadataResponsePartition> found = new HashMap<>();
    metadata
        .topics()
        .forEach(topic -> {
          topics.put(topic.name(), topic);
          topic
              .partitions()
              .forEach(
                  one -> found.put(new TopicPartition(topic.name(), one.partitionIndex()), one));
        });
    for (MirrorPartitionCore core : cores) {
      String name = core.mirror().sourceTopic();
      MetadataResponseTopic topic = topics.get(name);
      MetadataResponsePartition partition =
          found.get(new TopicPartition(name, core.id().partition()));
      long nowMs = node.clock().nowMs();
      if (topic == null || topic.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
        core.failed("the source has no topic %s any more".formatted(name), nowMs);
      } else if (topic.errorCode() != ErrorCode.NONE.code()) {
        core.failed(refusal(topic.errorCode()), nowMs);
      } else if (!WireIds.topicId(topic.topicId()).equals(core.mirror().sourceId())) {
        core.failed("the source's topic %s is another one now".formatted(name), nowMs);
      } else if (partition == null || metadata.brokers().find(partition.leaderId()) == null) {
        core.failed("the source's partition has no leader", nowMs);
      } else {
        core.ledBy(new BrokerId(partition.leaderId()), partition.leaderEpoch());
      }
    }
  }

  private static String refusal(short errorCode) {
    return "the source responds with " + Errors.forCode(errorCode);
  }

  private void failed(List<MirrorPartitionCore> cores, Throwable failure) {
    String why = "cannot read the source: " + CompletionCause.messageOf(failure);
    cores.forEach(core -> core.failed(why, node.clock().nowMs()));
  }

  /** A round is one request, and the appends of its response. */
  private void beginRound(BrokerId leader, List<Read> all, int bytesMax) {
    List<Read> refused = all.stream().filter(read -> read.core().needsStart()).toList();
    List<Read> reads = refused.isEmpty() ? all : refused;
    reads.forEach(read -> busy.add(read.core().id()));
    long startNanos = node.clock().nanoTime();
    Callbacks.onComplete(
        refused.isEmpty() ? fetch(leader, reads, bytesMax) : findStarts(leader, reads),
        (hasNews, failure) -> {
          if (failure != null) {
            failed(reads.stream().map(Read::core).toList(), failure);
          }
          reads.forEach(read -> busy.remove(read.core().id()));
          Runnable next =
              () -> {
                busyBrokers.remove(leader);
                proceed();
              };
          if (Boolean.TRUE.equals(hasNews)
              || TimeUnit.NANOSECONDS.toMillis(node.clock().nanoTime() - startNanos)
                  >= ROUND_MS_MIN) {
            next.run();
          } else {
            node.timers().afterMs(ROUND_MS_MIN, () -> thread.execute(next));
          }
        },
        thread);
  }

  private CompletionStage<Boolean> findStarts(BrokerId leader, List<Read> reads) {
    List<Wanted> wanted =
        reads.stream()
            .map(read ->
                new Wanted(read.source().topicPartition(), leader, read.core().leaderEpoch()))
            .toList();
    return source
        .ask(cluster ->
            PartitionOffsets.list(cluster.brokers(), wanted, PartitionOffsets.Kind.LOG_START))
        .thenApplyAsync(
            starts -> {
              for (Read read : reads) {
                TopicPartition name = read.source().topicPartition();
                Long offset = starts.values().get(name);
                if (offset != null) {
                  read.core().startsAt(offset, read.at(), node.clock().nowMs());
                } else {
                  failed(List.of(read.core()), Objects.requireNonNull(starts.failures().get(name)));
                }
              }
              return true;
            },
            thread);
  }

  /** Completes with whether the response had anything to append. */
  private CompletionStage<Boolean> fetch(BrokerId leader, List<Read> reads, int bytesMax) {
    List<FetchTopic> topics = new ArrayList<>();
    for (Read read : reads) {
      Uuid topicId = WireIds.uuid(read.source().topicId());
      if (topics.isEmpty() || !topics.getLast().topicId().equals(topicId)) {
        topics.add(new FetchTopic().setTopic(read.source().topic()).setTopicId(topicId));
      }
      topics.getLast().partitions().add(read.core().request(read.at()));
    }
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(awaitingFollowers.isEmpty() ? WAIT_MS : SHORT_WAIT_MS)
            .setMinBytes(1)
            .setMaxBytes(bytesMax)
            .setSessionEpoch(FetchMetadata.FINAL_EPOCH)
            .setTopics(topics);
    long askedMs = node.clock().nowMs();
    return source
        .ask(cluster -> cluster.at(leader, ApiKeys.FETCH, request, FetchResponseData.class))
        .thenApply(MirrorFetcher::copy)
        .thenComposeAsync(fetched -> apply(reads, fetched, askedMs), thread);
  }

  /** The records of a response are valid only until its callback returns. */
  private static Map<PartitionRef, Fetched> copy(FetchResponseData response) {
    try {
      Errors.forCode(response.errorCode()).maybeThrow();
      Map<PartitionRef, Fetched> all = new HashMap<>();
      for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
        if (topic.topicId().equals(Uuid.ZERO_UUID)) {
          throw new UnsupportedVersionException("A link needs Apache Kafka 3.1 or later");
        }
        topic
            .partitions()
            .forEach(one ->
                all.put(
                    new PartitionRef(WireIds.topicId(topic.topicId()), one.partitionIndex()),
                    Fetched.of(one)));
      }
      return all;
    } finally {
      WireRecords.releaseAll(response);
    }
  }

  private record Fetched(
      short errorCode,
      boolean diverges,
      ByteBuffer bytes,
      long logStartOffset,
      long highWatermark) {
    static Fetched of(PartitionData data) {
      return new Fetched(
          data.errorCode(),
          data.divergingEpoch().epoch() >= 0,
          WireRecords.copyOf(data.records()),
          data.logStartOffset(),
          data.highWatermark());
    }
  }

  private CompletionStage<Boolean> apply(
      List<Read> reads, Map<PartitionRef, Fetched> response, long askedMs) {
    List<CompletableFuture<?>> appends = new ArrayList<>();
    long nowMs = node.clock().nowMs();
    for (Read read : reads) {
      MirrorPartitionCore core = read.core();
      // A source that throttles sends no partitions.
      Fetched fetched =
          response.get(new PartitionRef(core.mirror().sourceId(), core.id().partition()));
      if (fetched == null || !core.equals(partitions.get(core.id()))) {
        continue;
      }
      if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
        core.outOfRange();
      } else if (fetched.errorCode() != ErrorCode.NONE.code()) {
        core.failed(refusal(fetched.errorCode()), nowMs);
      } else if (fetched.diverges()) {
        core.denied(read.at(), nowMs);
      } else {
        MirrorAppend append =
            core.fetched(
                read.at(),
                fetched.bytes(),
                fetched.logStartOffset(),
                fetched.highWatermark(),
                askedMs,
                nowMs);
        if (append != null) {
          partitions.put(core.id(), Objects.requireNonNull(partitions.remove(core.id())));
          appends.add(append(read, append).toCompletableFuture());
        }
      }
    }
    return CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> !appends.isEmpty());
  }

  private CompletionStage<Void> append(Read read, MirrorAppend append) {
    MirrorPartitionCore core = read.core();
    return read.replica()
        .appendMirrored(append)
        .handleAsync(
            (endOffset, failure) -> {
              if (failure != null) {
                core.failed(
                    "cannot append: " + CompletionCause.messageOf(failure), node.clock().nowMs());
              } else if (core.appended(append, endOffset) > 0) {
                log.warn(
                    "%s: the source of link %s has deleted offsets %s to %s before they were copied"
                        .formatted(
                            core.id().topicPartition(),
                            link,
                            append.fromOffset(),
                            append.sourceStartOffset() - 1));
              }
              return null;
            },
            thread);
  }

  /**
   * One mirror at a time. Its partitions are gone from {@link #follow} once the metadata have the
   * stops.
   */
  private void reportStops() {
    List<MirrorPartitionCore> stopped =
        partitions.values().stream().filter(core -> core.stop() != null).toList();
    if (stopped.isEmpty() || isStopping) {
      return;
    }
    TopicIdPartition first = stopped.getFirst().id();
    List<MirrorStop> stops =
        stopped.stream()
            .filter(core -> core.id().topicId().equals(first.topicId()))
            .flatMap(core -> Stream.ofNullable(core.stop()))
            .toList();
    isStopping = true;
    Callbacks.onComplete(
        node.controller().ask(new StopMirror(first.topicId(), stops)),
        (changes, failure) -> {
          isStopping = false;
          if (failure != null) {
            log.warn(
                "Cannot stop partitions of mirror %s; retrying: %s"
                    .formatted(first.topic(), CompletionCause.messageOf(failure)));
          } else if (Objects.requireNonNull(changes) > 0) {
            stops.forEach(stop ->
                logger.error(
                    "{}-{}: link {} has stopped copying it, because {}",
                    first.topic(),
                    stop.partition(),
                    link,
                    stop.describe()));
          }
        },
        thread);
  }
}
