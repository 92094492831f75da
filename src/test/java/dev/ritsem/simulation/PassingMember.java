package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * A member of a consumer group or a share group. Again and again it joins, waits for partitions,
 * leaves, and deletes the group. It retries whatever is refused, and reads no records.
 */
final class PassingMember implements SimulatedProducer {
  private static final int PAUSE_MS = 100;
  private static final int REBALANCE_MS = 5_000;
  private static final int JOIN = 0;
  private static final int LEAVE = -1;

  private final Client client;
  private final String memberId;
  private final Client coordinator;
  private final boolean shares;
  private final String group;
  private Step step = Step.JOIN;
  private int epoch;
  private boolean stopped;
  private boolean isLastRound;
  private boolean wasRefused;
  private boolean hasJoinedAfterRefusal;
  private ErrorCode lastError = ErrorCode.NONE;

  private enum Step {
    JOIN,
    AWAIT_PARTITIONS,
    LEAVE,
    DELETE,
    DONE
  }

  private record Heard(short error, @Nullable String message, int epoch, boolean hasPartitions) {}

  PassingMember(Client client, String memberId, boolean shares) {
    this.client = client;
    this.memberId = memberId;
    this.group = shares ? "sharing" : "consuming";
    this.coordinator = client.ofCoordinator(CoordinatorType.GROUP, group);
    this.shares = shares;
  }

  /** Whether it got into the group after it was refused for a lack of memory. */
  boolean hasJoinedAfterRefusal() {
    return hasJoinedAfterRefusal;
  }

  @Override
  public void start() {
    client.afterMs(1 + client.random().nextInt(PAUSE_MS), this::next);
  }

  private void next() {
    switch (step) {
      case JOIN -> {
        isLastRound = stopped;
        heartbeat(JOIN, this::onHeartbeat);
      }
      case AWAIT_PARTITIONS -> heartbeat(epoch, this::onHeartbeat);
      case LEAVE -> heartbeat(LEAVE, this::onLeft);
      case DELETE -> delete();
      case DONE -> {}
    }
  }

  private void heartbeat(int inEpoch, Consumer<Heard> then) {
    List<String> topics = inEpoch == JOIN ? List.of(coordinator.partition().topic()) : null;
    coordinator.<Heard>askLeader(
        (broker, answer) -> {
          if (shares) {
            sendAsSharing(broker, inEpoch, topics, answer);
          } else {
            sendAsConsuming(broker, inEpoch, topics, answer);
          }
        },
        then,
        () -> onFailure(ErrorCode.REQUEST_TIMED_OUT));
  }

  private void sendAsSharing(
      BrokerService broker, int inEpoch, @Nullable List<String> topics, Consumer<Heard> answer) {
    broker.send(
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setMemberEpoch(inEpoch)
            .setSubscribedTopicNames(topics),
        ShareGroupHeartbeatResponseData.class,
        got ->
            answer.accept(
                new Heard(
                    got.errorCode(),
                    got.errorMessage(),
                    got.memberEpoch(),
                    got.assignment() != null && !got.assignment().topicPartitions().isEmpty())));
  }

  private void sendAsConsuming(
      BrokerService broker, int inEpoch, @Nullable List<String> topics, Consumer<Heard> answer) {
    broker.send(
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setMemberEpoch(inEpoch)
            .setRebalanceTimeoutMs(REBALANCE_MS)
            .setTopicPartitions(List.of())
            .setSubscribedTopicNames(topics),
        ConsumerGroupHeartbeatResponseData.class,
        got ->
            answer.accept(
                new Heard(
                    got.errorCode(),
                    got.errorMessage(),
                    got.memberEpoch(),
                    got.assignment() != null && !got.assignment().topicPartitions().isEmpty())));
  }

  private void onHeartbeat(Heard heard) {
    if (heard.error() != ErrorCode.NONE.code()) {
      wasRefused |= String.valueOf(heard.message()).contains("no memory");
      onFailure(ErrorCode.of(heard.error()));
      return;
    }
    hasJoinedAfterRefusal |= wasRefused;
    epoch = heard.epoch();
    proceedTo(heard.hasPartitions() ? Step.LEAVE : Step.AWAIT_PARTITIONS);
  }

  private void onLeft(Heard heard) {
    ErrorCode error = ErrorCode.of(heard.error());
    switch (error) {
      case NONE, UNKNOWN_MEMBER_ID, GROUP_ID_NOT_FOUND -> proceedTo(Step.DELETE);
      default -> onFailure(error);
    }
  }

  private void delete() {
    coordinator.<DeleteGroupsResponseData>askLeader(
        (broker, answer) ->
            broker.send(
                new DeleteGroupsRequestData().setGroupsNames(List.of(group)),
                DeleteGroupsResponseData.class,
                answer),
        response -> {
          ErrorCode error = ErrorCode.of(response.results().iterator().next().errorCode());
          switch (error) {
            case NONE, GROUP_ID_NOT_FOUND -> proceedTo(isLastRound ? Step.DONE : Step.JOIN);
            // Another member is there, or an earlier request to join has arrived late.
            case NON_EMPTY_GROUP -> proceedTo(Step.LEAVE);
            default -> onFailure(error);
          }
        },
        () -> onFailure(ErrorCode.REQUEST_TIMED_OUT));
  }

  /** A lost response may have had the partitions, so it joins anew to be told again. */
  private void onFailure(ErrorCode error) {
    lastError = error;
    coordinator.refreshLeader();
    proceedTo(step == Step.AWAIT_PARTITIONS ? Step.JOIN : step);
  }

  private void proceedTo(Step following) {
    step = following;
    start();
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean isDone() {
    return step == Step.DONE;
  }

  @Override
  public int acknowledged() {
    return 0;
  }

  @Override
  public String describe() {
    return "%s: at %s, last error %s".formatted(group, step, lastError);
  }
}
