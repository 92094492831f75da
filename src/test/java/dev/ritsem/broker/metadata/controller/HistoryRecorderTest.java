package dev.ritsem.broker.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigEvent.BrokerConfigsChanged;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.history.ChangesRecorded;
import dev.ritsem.broker.metadata.history.HistoryImage;
import dev.ritsem.broker.metadata.history.HistoryRecorder;
import dev.ritsem.broker.metadata.history.HistoryRequest.RecordChanges;
import dev.ritsem.broker.metadata.history.ImageChanges;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.LogReport;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.ReportedLog;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportLogs;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.calls.RecordedChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryRecorderTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(2);
  private final ManualClock clock = new ManualClock(1_000);
  private final HistoryRecorder first = recorder(0);
  private final HistoryRecorder second = recorder(1);

  private HistoryRecorder recorder(int node) {
    HistoryRecorder recorder =
        new HistoryRecorder(
            new BrokerId(node), clock, new DynamicBrokerSettings(LogSettings.all()));
    recorder.begin(cluster.image);
    return recorder;
  }

  private void record(List<RecordedChange> changes) {
    cluster.commit(cluster.core.decide(cluster.image, new RecordChanges(changes)));
  }

  private List<String> recorded() {
    return HistoryImage.of(cluster.image).changes().stream()
        .map(change -> change.subject() + " " + change.text())
        .toList();
  }

  @Test
  void onlyTheNodeWithTheControllerRecords() {
    cluster.assigned("orders", 0, 1);

    assertThat(second.update(cluster.image)).isEmpty();
    record(first.update(cluster.image));

    assertThat(recorded()).containsExactly("orders created with 1 partition");
    assertThat(first.update(cluster.image)).isEmpty();
  }

  @Test
  void everyNodeLogsAChangeOfLeaderOnce() {
    cluster.assigned("orders", 1, 0);
    cluster.assigned("solo", 1);

    assertThat(loggedWhenNode1IsFenced(second))
        .containsExactly(
            "solo-0: lost the leader, node 1", "orders-0: moved from node 1 to node 0");
  }

  @Test
  void manyChangesOfLeadersAreLoggedAsACount() {
    for (int i = 0; i < 4; i++) {
      cluster.assigned("t" + i, 1, 0);
    }

    assertThat(loggedWhenNode1IsFenced(first))
        .containsExactly("4 partitions: moved from node 1 to node 0");
  }

  @Test
  void theLinesAboutLeadersDoNotGrowWithThePairsOfNodes() {
    ClusterFixture large = ClusterFixture.ofBrokers(10);
    for (int from = 0; from < 5; from++) {
      for (int to = 5; to < 9; to++) {
        large.assigned("t" + from + to, from, to);
      }
    }
    large.assigned("solo", 0);
    ClusterImage before = large.image;
    IntStream.range(0, 5).forEach(large::fence);

    assertThat(
            ImageChanges.between(
                before, large.image, 0, new DynamicBrokerSettings(LogSettings.all())))
        .filteredOn(change -> change.kind().equals(RecordedChange.LEADER))
        .extracting(RecordedChange::subject, RecordedChange::text)
        .containsExactly(
            tuple("solo-0", "lost the leader, node 0"),
            tuple("20 partitions", "moved from 5 nodes to 4 nodes"));
  }

  private List<String> loggedWhenNode1IsFenced(HistoryRecorder recorder) {
    try (CapturedLog log = new CapturedLog("Leaders")) {
      recorder.update(cluster.image);
      cluster.fence(1);
      recorder.update(cluster.image);
      recorder.update(cluster.image);
      return log.lines();
    }
  }

  @Test
  void noMoreChangesWaitThanTheHistoryKeeps() {
    List<RecordedChange> waiting = List.of();
    int topics = 0;
    for (int round : List.of(1_100, 400, 400, 400)) {
      for (int i = 0; i < round; i++) {
        cluster.assigned("t" + (10_000 + ++topics), 0);
      }
      waiting = first.update(cluster.image);
      assertThat(waiting).hasSizeLessThanOrEqualTo(1_000);
    }

    assertThat(waiting).last().extracting(RecordedChange::subject).isEqualTo("t12300");
  }

  /** One small request can reset all configs of thousands of topics. */
  @Test
  void aComparisonCollectsNoMoreChangesThanTheHistoryKeeps() {
    ClusterImage before = cluster.image;
    for (int i = 0; i < 1_100; i++) {
      cluster.assigned("t" + i, 0);
    }

    assertThat(
            ImageChanges.between(
                before, cluster.image, 0, new DynamicBrokerSettings(LogSettings.all())))
        .hasSize(1_000);
  }

  @Test
  void aFailedRequestIsRepeatedAndCountsOnce() {
    cluster.assigned("orders", 0, 1);
    List<RecordedChange> lost = first.update(cluster.image);
    cluster.fence(1);

    List<RecordedChange> all = first.update(cluster.image);
    assertThat(all).hasSize(2).containsAll(lost);
    record(all);
    record(all);

    assertThat(recorded()).containsExactly("orders created with 1 partition", "node 1 is down");
  }

  @Test
  void theNextControllerRecordsWhatTheLastOneHasNot() {
    cluster.assigned("recorded", 0, 1);
    record(first.update(cluster.image));
    cluster.assigned("seen", 0, 1);
    List<RecordedChange> late = first.update(cluster.image);
    cluster.assigned("unseen", 0, 1);
    // The second node compares at other times than the first, and the controller moves to it.
    assertThat(second.update(cluster.image)).isEmpty();
    record(late);
    cluster.commit(cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, new BrokerId(1)));
    record(second.update(cluster.image));

    assertThat(recorded())
        .containsExactly(
            "recorded created with 1 partition",
            "seen created with 1 partition",
            "unseen created with 1 partition",
            "node 1 became the controller");
    assertThat(first.update(cluster.image)).isEmpty();
  }

  /** The nodes compare images later, and may see several changes as one. */
  @Test
  void aChangeOfAClientIsRecordedWithItAndOnlyOnce() {
    by("User:alice", new CreateTopics(List.of(NewTopic.withDefaults("orders")), false));
    by("User:alice", retention("1000"));
    by("User:bob", retention("2000"));
    cluster.fence(1);
    record(first.update(cluster.image));

    assertThat(HistoryImage.of(cluster.image).changes())
        .extracting(RecordedChange::subject, RecordedChange::text, RecordedChange::client)
        .containsExactly(
            tuple("orders", "created with 3 partitions", "User:alice"),
            tuple("orders", "retention.ms: default → 1000", "User:alice"),
            tuple("orders", "retention.ms: 1000 → 2000", "User:bob"),
            tuple("node 1", "is down", null));
    assertThat(first.update(cluster.image)).isEmpty();
  }

  private static AlterTopicConfigs retention(String ms) {
    return new AlterTopicConfigs(
        List.of(
            ConfigAlteration.incremental(
                "orders", List.of(ConfigOperation.set("retention.ms", ms)))),
        false);
  }

  @Test
  void damageIsRecordedEvenIfItIsRepairedBetweenTwoComparisons() {
    cluster.assigned("orders", 0, 1);
    record(first.update(cluster.image));

    report(List.of(new OffsetRange(20, 40)));
    report(List.of());
    record(first.update(cluster.image));

    assertThat(recorded())
        .containsExactly(
            "orders created with 1 partition",
            "orders-0 damaged records found on node 1: offsets 20-39",
            "orders-0 damaged records repaired or deleted on node 1: offsets 20-39");
  }

  private void report(List<OffsetRange> damaged) {
    BrokerId node = new BrokerId(1);
    long epoch = cluster.broker(1).epoch();
    LogReport log = new LogReport(node, epoch, 0, 0, 0, 90, List.of(), 0, 0, damaged, null, false);
    PartitionRef partition = new PartitionRef(cluster.topic("orders").id(), 0);
    by("node 1", new ReportLogs(node, epoch, List.of(new ReportedLog(partition, log))));
  }

  private void by(String client, ControllerRequest<?> request) {
    ControllerResult<?> result = cluster.core.decide(cluster.image, request);
    cluster
        .core
        .writes(cluster.image, result, client)
        .forEach(events -> cluster.image = cluster.image.applyAll(events));
  }

  @Test
  void aRestartIsOneChange() {
    cluster.start(1, null);
    record(first.update(cluster.image));

    assertThat(recorded()).containsExactly("node 1 is up");
  }

  @Test
  void aLongNameIsNotCutWithinACharacter() throws IOException {
    for (String start : List.of("", "x")) {
      String client = start + "\uD83D\uDE00".repeat(300);
      ChangesRecorded event =
          new ChangesRecorded(
              List.of(new RecordedChange(1, 1, "topic", "orders", "deleted", client)));

      byte[] written = MetadataSubjects.FORMAT.write(event);

      assertThat(MetadataSubjects.FORMAT.read(written, MetadataSubjects.FORMAT.manifest(event)))
          .isEqualTo(event);
    }
  }

  /** What only a plugin knows may be a secret, whatever its name is. */
  @Test
  void onlyValuesThatAreNoSecretsAreShown() {
    cluster.apply(
        new BrokerConfigsChanged(
            null, Map.of("authorizer.api.token", "abc", "log.retention.ms", "5"), Set.of()));
    record(first.update(cluster.image));

    assertThat(recorded())
        .containsExactly(
            "all nodes authorizer.api.token: default → hidden",
            "all nodes log.retention.ms: default → 5");
  }

  @Test
  void veryManyChangesFitIntoTheJournal() {
    List<RecordedChange> changes = new ArrayList<>();
    for (int i = 1; i <= 10_000; i++) {
      changes.add(
          new RecordedChange(cluster.image.version(), i, "config", "t" + i, "x".repeat(100)));
    }

    ControllerResult<Integer> result =
        cluster.core.decide(cluster.image, new RecordChanges(changes));

    assertThat(result.events())
        .allSatisfy(event ->
            assertThat(EventWrites.sizeOf(event)).isLessThanOrEqualTo(EventWrites.BYTES_MAX));
    cluster.commit(result);
    assertThat(recorded()).hasSize(1_000).last().asString().startsWith("t10000 ");
  }

  @Test
  void theLatestThousandStay() {
    for (int i = 1; i <= 1_100; i++) {
      record(List.of(new RecordedChange(cluster.image.version(), i, "topic", "t" + i, "deleted")));
    }

    assertThat(recorded()).hasSize(1_000).last().isEqualTo("t1100 deleted");
  }
}
