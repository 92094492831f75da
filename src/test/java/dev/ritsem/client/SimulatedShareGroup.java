package dev.ritsem.client;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.MemoryRecordsSlice;
import dev.ritsem.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/**
 * A share group of one topic, as clients see it: sessions with epochs, locks that run out, and
 * acknowledgements of a partition that have effect all together or not at all.
 */
final class SimulatedShareGroup {
  static final byte ACCEPT = 1;
  private static final byte RELEASE = 2;
  private static final byte RENEW = 4;
  private static final int HEARTBEAT_MS = 500;

  private final SimulatedCluster cluster;
  private final String topic;
  private final Map<String, Integer> members = new HashMap<>();
  private final Map<String, Session> sessions = new HashMap<>();
  private final Map<TopicPartition, TreeMap<Long, State>> states = new HashMap<>();
  int lockMs = 1_000;
  int acquired;

  /** Records that are accepted or rejected. */
  int ended;

  int fetches;

  /** A record's state; without holder it is available. */
  static final class State {
    String holder = "";
    long lockedUntilMs;
    short deliveries;
    byte end;

    boolean isEnded() {
      return end != 0;
    }
  }

  private static final class Session {
    int nextEpoch = 1;
    final Set<TopicPartition> partitions = new LinkedHashSet<>();
  }

  SimulatedShareGroup(SimulatedCluster cluster, String topic) {
    this.cluster = cluster;
    this.topic = topic;
  }

  State state(TopicPartition partition, long offset) {
    return states
        .computeIfAbsent(partition, first -> new TreeMap<>())
        .computeIfAbsent(offset, first -> new State());
  }

  /** Whether the member holds the record now. */
  boolean isHeld(String member, State state) {
    return !state.isEnded() && state.holder.equals(member) && cluster.nowMs() < state.lockedUntilMs;
  }

  static boolean isEmpty(ShareFetchResponseData answer) {
    return answer.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(part -> part.errorCode() == 0 && part.acquiredRecords().isEmpty());
  }

  /** All sessions end, as if their connections had been cut. */
  void endSessions() {
    sessions.clear();
    states.values().forEach(all -> all.values().forEach(state -> state.holder = ""));
  }

  ShareGroupHeartbeatResponseData heartbeat(ShareGroupHeartbeatRequestData request) {
    ShareGroupHeartbeatResponseData answer =
        new ShareGroupHeartbeatResponseData().setHeartbeatIntervalMs(HEARTBEAT_MS);
    if (request.memberEpoch() < 0) {
      members.remove(request.memberId());
      return answer.setMemberEpoch(request.memberEpoch());
    }
    if (request.memberEpoch() > 0 && !members.containsKey(request.memberId())) {
      return answer.setErrorCode(ErrorCode.UNKNOWN_MEMBER_ID.code());
    }
    answer.setMemberEpoch(members.computeIfAbsent(request.memberId(), id -> members.size() + 1));
    if (request.subscribedTopicNames() != null) {
      List<Integer> all =
          cluster.partitions.keySet().stream().map(TopicPartition::partition).toList();
      answer.setAssignment(
          new ShareGroupHeartbeatResponseData.Assignment()
              .setTopicPartitions(
                  List.of(
                      new ShareGroupHeartbeatResponseData.TopicPartitions()
                          .setTopicId(topicId())
                          .setPartitions(all))));
    }
    return answer;
  }

  private Uuid topicId() {
    return cluster.topicIds.getOrDefault(topic, Uuid.ZERO_UUID);
  }

  ShareFetchResponseData fetch(int broker, ShareFetchRequestData request) {
    fetches++;
    ShareFetchResponseData answer =
        new ShareFetchResponseData().setAcquisitionLockTimeoutMs(lockMs);
    String key = broker + "/" + request.memberId();
    Session session = sessions.get(key);
    if (request.shareSessionEpoch() == 0) {
      session = new Session();
      sessions.put(key, session);
    } else if (session == null) {
      return answer.setErrorCode(ErrorCode.SHARE_SESSION_NOT_FOUND.code());
    } else if (request.shareSessionEpoch() > 0
        && request.shareSessionEpoch() != session.nextEpoch++) {
      return answer.setErrorCode(ErrorCode.INVALID_SHARE_SESSION_EPOCH.code());
    }
    ShareFetchableTopicResponse result = new ShareFetchableTopicResponse().setTopicId(topicId());
    answer.responses().add(result);
    Map<TopicPartition, PartitionData> parts = new HashMap<>();
    for (ShareFetchRequestData.FetchTopic asked : request.topics()) {
      for (FetchPartition one : asked.partitions()) {
        TopicPartition partition = new TopicPartition(topic, one.partitionIndex());
        session.partitions.add(partition);
        if (!one.acknowledgementBatches().isEmpty()) {
          parts.put(
              partition,
              part(partition)
                  .setAcknowledgeErrorCode(
                      acknowledge(broker, request.memberId(), partition, one).code()));
        }
      }
    }
    for (ShareFetchRequestData.ForgottenTopic gone : request.forgottenTopicsData()) {
      for (int partition : gone.partitions()) {
        session.partitions.remove(new TopicPartition(topic, partition));
      }
    }
    int left = request.maxRecords();
    for (TopicPartition partition : session.partitions) {
      if (left > 0) {
        PartitionData data = parts.computeIfAbsent(partition, SimulatedShareGroup::part);
        left -= acquire(broker, request.memberId(), partition, left, data);
      }
    }
    result.partitions().addAll(parts.values());
    if (request.shareSessionEpoch() < 0) {
      sessions.remove(key);
      states.values().stream()
          .flatMap(all -> all.values().stream())
          .filter(state -> state.holder.equals(request.memberId()))
          .forEach(state -> state.holder = "");
    }
    return answer;
  }

  private static PartitionData part(TopicPartition partition) {
    return new PartitionData()
        .setPartitionIndex(partition.partition())
        .setRecords(new WireRecords(new MemoryRecordsSlice(ByteBuffer.allocate(0))));
  }

  private ErrorCode acknowledge(
      int broker, String member, TopicPartition partition, FetchPartition request) {
    if (cluster.partition(partition).leader != broker) {
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    for (AcknowledgementBatch batch : request.acknowledgementBatches()) {
      for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
        if (!isHeld(member, state(partition, offset))) {
          return ErrorCode.INVALID_RECORD_STATE;
        }
      }
    }
    for (AcknowledgementBatch batch : request.acknowledgementBatches()) {
      byte type = batch.acknowledgeTypes().get(0);
      for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
        State state = state(partition, offset);
        if (type == RENEW) {
          state.lockedUntilMs = cluster.nowMs() + lockMs;
        } else if (type == RELEASE) {
          state.holder = "";
        } else {
          state.end = type;
          ended++;
        }
      }
    }
    return ErrorCode.NONE;
  }

  private int acquire(
      int broker, String member, TopicPartition name, int limit, PartitionData data) {
    SimulatedPartition partition = cluster.partition(name);
    if (partition.leader != broker) {
      data.setErrorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
      return 0;
    }
    List<AcquiredRecords> ranges = new ArrayList<>();
    for (long offset = 0; offset < partition.endOffset() && ranges.size() < limit; offset++) {
      State state = state(name, offset);
      if (!state.isEnded() && !isHeld(state.holder, state)) {
        state.holder = member;
        state.lockedUntilMs = cluster.nowMs() + lockMs;
        state.deliveries++;
        ranges.add(
            new AcquiredRecords()
                .setFirstOffset(offset)
                .setLastOffset(offset)
                .setDeliveryCount(state.deliveries));
      }
    }
    acquired += ranges.size();
    data.setAcquiredRecords(ranges).setRecords(batches(partition, ranges));
    return ranges.size();
  }

  /** Whole batches, as a leader sends them. */
  private static WireRecords batches(SimulatedPartition partition, List<AcquiredRecords> ranges) {
    List<ByteBuffer> needed =
        partition.batches.stream()
            .filter(bytes -> {
              RecordBatch batch = RecordBatch.at(bytes, 0);
              return ranges.stream()
                  .anyMatch(range ->
                      range.firstOffset() >= batch.baseOffset()
                          && range.firstOffset() <= batch.lastOffset());
            })
            .toList();
    ByteBuffer all = ByteBuffer.allocate(needed.stream().mapToInt(ByteBuffer::remaining).sum());
    needed.forEach(bytes -> all.put(bytes.duplicate()));
    return new WireRecords(new MemoryRecordsSlice(all.flip()));
  }
}
