package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.wire.protocol.WireIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * A fetch request together with its session: the partitions to read, and which of them the response
 * names.
 *
 * @param error NONE, or why the session cannot be used; then nothing is read
 * @param sessions of this broker
 * @param session null if the client has none
 * @param incremental whether the response carries news only
 * @param partitions what to read, in this order
 */
record FetchContext(
    ErrorCode error,
    FetchSessions sessions,
    @Nullable FetchSession session,
    boolean incremental,
    List<FetchedPartition> partitions) {
  private static final int FULL_WITHOUT_SESSION = -1;
  private static final int FULL = 0;

  /**
   * Unknown or forbidden ones in one session. A client needs no permission to name them, so their
   * memory must not stay.
   */
  private static final int INACCESSIBLE_PARTITIONS_MAX = 100;

  private static final short FIRST_VERSION_WITH_SESSIONS = 7;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;

  /** Opens, continues or closes a session, according to the request. */
  static FetchContext of(
      FetchRequestData request, short version, String account, FetchSessions sessions, long nowMs) {
    boolean usesTopicIds = version >= FIRST_VERSION_WITH_TOPIC_IDS;
    int epoch =
        version < FIRST_VERSION_WITH_SESSIONS ? FULL_WITHOUT_SESSION : request.sessionEpoch();
    if (epoch == FULL || epoch == FULL_WITHOUT_SESSION) {
      if (request.sessionId() != FetchSessions.NO_SESSION) {
        sessions.remove(request.sessionId());
      }
      Map<FetchedPartition.Key, FetchedPartition> partitions =
          FetchSession.partitionsOf(request, usesTopicIds);
      List<FetchedPartition> order = new ArrayList<>(partitions.values());
      FetchSession session =
          epoch == FULL && hasValidNames(request)
              ? sessions.create(account, usesTopicIds, partitions, nowMs)
              : null;
      return new FetchContext(ErrorCode.NONE, sessions, session, false, order);
    }
    return incremental(request, usesTopicIds, sessions, nowMs);
  }

  private static FetchContext incremental(
      FetchRequestData request, boolean usesTopicIds, FetchSessions sessions, long nowMs) {
    FetchSession session = sessions.find(request.sessionId());
    if (session == null) {
      return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessions);
    }
    ErrorCode refusal = session.advance(request, usesTopicIds, nowMs);
    if (refusal != ErrorCode.NONE) {
      return failed(refusal, sessions);
    }
    if (!hasValidNames(request) || !session.charge()) {
      sessions.remove(session.id());
      return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessions);
    }
    if (session.size() == 0) {
      sessions.remove(session.id());
      return new FetchContext(ErrorCode.NONE, sessions, null, false, List.of());
    }
    return new FetchContext(ErrorCode.NONE, sessions, session, true, session.snapshot());
  }

  /** A session would keep a name that is too long for a topic. */
  private static boolean hasValidNames(FetchRequestData request) {
    return request.topics().stream()
        .allMatch(topic -> topic.topic().length() <= TopicNames.LENGTH_MAX);
  }

  private static FetchContext failed(ErrorCode error, FetchSessions sessions) {
    return new FetchContext(error, sessions, null, false, List.of());
  }

  /**
   * The empty response to a client over its quota. It does not begin a session: the client sends
   * its full request again.
   */
  FetchResponseData throttled(int throttleMs, List<PartitionData> parts) {
    FetchResponseData response = new FetchResponseData().setThrottleTimeMs(throttleMs);
    if (session != null && incremental && !hasTooManyInaccessible(parts)) {
      response.setSessionId(session.id());
    } else if (session != null) {
      sessions.remove(session.id());
    }
    return response;
  }

  /**
   * The response: all parts, or those that are news.
   *
   * @param parts one per partition, in the same order
   */
  FetchResponseData respond(List<PartitionData> parts) {
    FetchResponseData response = new FetchResponseData().setErrorCode(error.code());
    List<FetchedPartition> served = new ArrayList<>();
    FetchResponseData.FetchableTopicResponse topic = null;
    FetchedPartition.Key topicKey = null;
    for (int i = 0; i < parts.size(); i++) {
      FetchedPartition partition = partitions.get(i);
      PartitionData part = parts.get(i);
      if (incremental && !partition.hasChanged(part)) {
        continue;
      }
      partition.markSent(part);
      if (part.records() != null && part.records().sizeInBytes() > 0) {
        served.add(partition);
      }
      FetchedPartition.Key key = partition.key();
      if (topic == null || topicKey == null || !sameTopic(topicKey, key)) {
        topic =
            new FetchResponseData.FetchableTopicResponse()
                .setTopic(key.topic() == null ? "" : key.topic())
                .setTopicId(WireIds.uuid(key.topicId()));
        topicKey = key;
        response.responses().add(topic);
      }
      topic.partitions().add(part);
    }
    if (session != null && hasTooManyInaccessible(parts)) {
      sessions.remove(session.id());
    } else if (session != null) {
      response.setSessionId(session.id());
      session.moveToEnd(served);
    }
    return response;
  }

  private static boolean hasTooManyInaccessible(List<PartitionData> parts) {
    return parts.size() > INACCESSIBLE_PARTITIONS_MAX
        && parts.stream().filter(part -> isUnknownOrForbidden(part.errorCode())).count()
            > INACCESSIBLE_PARTITIONS_MAX;
  }

  private static boolean isUnknownOrForbidden(short error) {
    return error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()
        || error == ErrorCode.UNKNOWN_TOPIC_ID.code()
        || error == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
  }

  private static boolean sameTopic(FetchedPartition.Key one, FetchedPartition.Key other) {
    return one.topicId().equals(other.topicId()) && Objects.equals(one.topic(), other.topic());
  }
}
