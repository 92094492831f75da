package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.coordinator.group.record.ShareGroupEvent.TopicPartitions;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.DeleteShareStates;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ListShareState;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateChange;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateDeleted;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateFenced;
import dev.ritsem.broker.coordinator.group.share.ShareGroupRequest.ShareStateInitialized;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.server.handler.RecordedGroups;
import dev.ritsem.testing.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What small requests can make a node hold for the stored partitions of share groups. */
class ShareGroupStatesTest {
  private static final TopicId TOPIC = new TopicId(1, 1);
  private static final String CONSUMERS = "consumers";

  private final RecordedGroups groups = new RecordedGroups();
  private final Queue<Runnable> unanswered = new ArrayDeque<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** The account of each deletion that has reached its group. */
  private final List<String> begun = new ArrayList<>();

  private final ShareGroupStates states =
      new ShareGroupStates(groups.coordinator(), persister(), tasks::add);
  private Map<TopicId, TopicPartitions> stored = partitions(1);
  private int storedEpoch;

  private SharePersister persister() {
    CoreController controller = CoreController.ofBrokers(1);
    controller.create(new NewTopic("state", 1, 1, Map.of()));
    return new SharePersister(
        new CoordinatorLocator(
            new CoordinatorTopic("state", 1, 1, Map.of()),
            controller.publisher(),
            controller,
            new ManualClock(0)),
        (broker, api, request, version) -> answer(request));
  }

  private CompletionStage<ApiMessage> answer(ApiMessage request) {
    CompletableFuture<ApiMessage> response = new CompletableFuture<>();
    unanswered.add(() -> response.complete(responseTo(request)));
    return response;
  }

  private ApiMessage responseTo(ApiMessage request) {
    if (request instanceof DeleteShareGroupStateRequestData) {
      return DeleteShareGroupStateResponse.toResponseData(Uuid.ZERO_UUID, 0);
    } else if (request instanceof ReadShareGroupStateSummaryRequestData) {
      return ReadShareGroupStateSummaryResponse.toResponseData(
          Uuid.ZERO_UUID, 0, 0, 0, 0, storedEpoch);
    }
    return storedEpoch > 1
        ? InitializeShareGroupStateResponse.toErrorResponseData(
            Uuid.ZERO_UUID, 0, Errors.FENCED_STATE_EPOCH, "Fenced.")
        : InitializeShareGroupStateResponse.toResponseData(Uuid.ZERO_UUID, 0);
  }

  @BeforeEach
  void answerAsGroups() {
    groups.on(
        ListShareState.class,
        asked -> {
          if (asked.groupId().equals(CONSUMERS)) {
            asked.reply().refuse(ErrorCode.GROUP_ID_NOT_FOUND, null);
          } else {
            asked.reply().send(stored);
          }
        });
    groups.on(
        DeleteShareStates.class,
        asked -> {
          begun.add(asked.reply().account());
          asked.reply().send(stored);
        });
    groups.on(ShareStateDeleted.class, asked -> asked.reply().send(ErrorCode.NONE));
    groups.on(ShareStateInitialized.class, asked -> asked.reply().send(ErrorCode.NONE));
  }

  @Test
  void fewDeletionsOfAUserReachTheirGroupAtATime() {
    stored = partitions(500);
    List<CompletableFuture<Map<TopicId, ErrorCode>>> all =
        IntStream.range(0, 20)
            .mapToObj(i -> states.delete("g", Set.of(TOPIC), "mallory").toCompletableFuture())
            .toList();
    CompletableFuture<ErrorCode> ofAlice = deleteAll("h", "alice");

    assertThat(begun).containsExactly("mallory", "mallory", "alice");

    finishWork();
    assertThat(ofAlice).isCompletedWithValue(ErrorCode.NONE);
    all.forEach(one -> assertThat(one).isCompletedWithValue(Map.of(TOPIC, ErrorCode.NONE)));
  }

  @Test
  void asManyGroupsMayWaitAsOneRequestCanName() {
    List<CompletableFuture<ErrorCode>> all =
        IntStream.range(0, 10_000).mapToObj(i -> deleteAll("g" + i, "mallory")).toList();

    assertThat(deleteAll("g", "mallory")).isCompletedWithValue(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(deleteAll(CONSUMERS, "mallory")).isCompletedWithValue(ErrorCode.NONE);
    CompletableFuture<ErrorCode> ofAlice = deleteAll("h", "alice");

    finishWork();
    assertThat(ofAlice).isCompletedWithValue(ErrorCode.NONE);
    all.forEach(one -> assertThat(one).isCompletedWithValue(ErrorCode.NONE));
  }

  @Test
  void aDeletionThatFailsEndsItsTurn() {
    groups.on(
        DeleteShareStates.class, asked -> asked.reply().refuse(ErrorCode.NON_EMPTY_GROUP, null));

    for (int i = 0; i < 10_001; i++) {
      assertThat(deleteAll("g", "alice")).isCompletedWithValue(ErrorCode.NON_EMPTY_GROUP);
    }
  }

  /** A connection to a coordinator takes 1,000 calls. */
  @Test
  void oneUserLeavesInitializationsForOthers() {
    IntStream.range(0, 1_200).forEach(i -> initialize("g" + i, "mallory"));
    int ofMallory = unanswered.size();
    assertThat(ofMallory).isBetween(500, 900);

    initialize("h", "alice");

    assertThat(unanswered).hasSize(ofMallory + 1);
  }

  @Test
  void aGroupLearnsTheEpochThatHasFencedIt() {
    List<Integer> reported = new ArrayList<>();
    groups.on(
        ShareStateFenced.class,
        asked -> {
          reported.add(asked.stateEpoch());
          asked.reply().send(ErrorCode.NONE);
        });
    stored = partitions(3);
    storedEpoch = 7;

    initialize("g", "alice");
    finishWork();

    assertThat(reported).containsExactly(7);
  }

  private void initialize(String group, String account) {
    var _ = states.initialize(group, new ShareStateChange(1, stored), account, key -> 0);
  }

  private CompletableFuture<ErrorCode> deleteAll(String group, String account) {
    return states.deleteAll(group, account).toCompletableFuture();
  }

  private static Map<TopicId, TopicPartitions> partitions(int count) {
    return Map.of(
        TOPIC, new TopicPartitions("t", new TreeSet<>(IntStream.range(0, count).boxed().toList())));
  }

  private void finishWork() {
    while (!unanswered.isEmpty() || !tasks.isEmpty()) {
      (tasks.isEmpty() ? unanswered : tasks).remove().run();
    }
  }
}
