package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Elections while the ISR is smaller than min.insync.replicas (KIP-966). */
class EligibleLeadersTest {
  private static final String MIN_ISR = "min.insync.replicas";

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(3);

  @BeforeEach
  void theFollowersFailOneAfterTheOther() {
    cluster.assigned("a", 0, 1, 2);
    setMinIsr("2");
    cluster.fence(2);
    assertThat(state()).isEqualTo("leader 0, ISR [0, 1], eligible []");
    cluster.fence(1);
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible [1]");
  }

  @Test
  void anEligibleLeaderIsElectedWhenTheLastInSyncReplicaFails() {
    cluster.fence(0);
    restart(2, RecordLoss.NONE);
    assertThat(state()).isEqualTo("leader null, ISR [0], eligible [1]");

    restart(1, RecordLoss.NONE);

    assertThat(state()).isEqualTo("leader 1, ISR [1], eligible [0]");
  }

  @Test
  void theLastInSyncReplicaLeadsAgainAfterACleanShutdown() {
    restart(0, RecordLoss.NONE);
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible [1]");
  }

  @Test
  void afterACrashItWaitsForTheEligibleLeader() {
    restart(0, RecordLoss.SOME);
    assertThat(state()).isEqualTo("leader null, ISR [1], eligible []");

    restart(1, RecordLoss.NONE);
    assertThat(state()).isEqualTo("leader 1, ISR [1], eligible []");
  }

  @Test
  void anEligibleLeaderThatHasCrashedIsNoneAnyMore() {
    restart(1, RecordLoss.SOME);
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");

    restart(0, RecordLoss.SOME);
    cluster.reportEnds("a", 9, 8);
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");
  }

  @ParameterizedTest
  @EnumSource(names = {"SOME", "ALL"})
  void ifTheEligibleLeaderHasLostRecordsTooTheLongestLogLeads(RecordLoss loss) {
    restart(2, RecordLoss.NONE);
    restart(0, RecordLoss.SOME);

    restart(1, loss);
    cluster.reportEnds("a", 9, 0, 5);

    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");
  }

  @Test
  void thatNeedNotBeTheLastLeaders() {
    restart(0, RecordLoss.DIRECTORY);
    restart(1, RecordLoss.SOME);
    cluster.reportEnds("a", 0, 8);

    assertThat(state()).isEqualTo("leader 1, ISR [1], eligible []");
  }

  @Test
  void aNewBrokerWithTheIdOfARemovedOneWaitsForTheEligibleLeader() {
    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(new BrokerId(0))));

    cluster.start(0, null);

    assertThat(state()).isEqualTo("leader null, ISR [1], eligible []");
  }

  @Test
  void withoutAnEligibleLeaderItsEmptyLogDoesNotLeadEither() {
    restart(1, RecordLoss.SOME);
    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(new BrokerId(0))));

    restart(0, RecordLoss.ALL);
    cluster.reportEnds("a", 0, 8);

    assertThat(state()).isEqualTo("leader 1, ISR [1], eligible []");
  }

  @Test
  void aControllerThatFailsDuringTheRegistrationDoesNotForgetTheLoss() {
    cluster.apply(cluster.restarted(0, RecordLoss.SOME).events().get(0));
    cluster.commit(cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, new BrokerId(2)));
    assertThat(state()).isEqualTo("leader null, ISR [1], eligible []");

    restart(0, RecordLoss.SOME);

    assertThat(state()).isEqualTo("leader null, ISR [1], eligible []");
    assertThat(cluster.topic("a").partitions().get(0).recovery().candidates())
        .containsExactly(new BrokerId(0));
  }

  @Test
  void anUncleanElectionPrefersTheLastLeader() {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new AlterReassignments(
                List.of(new NewReassignment(new TopicPartition("a", 0), List.of(2, 1, 0))), true)));
    restart(2, RecordLoss.NONE);
    restart(0, RecordLoss.SOME);

    cluster.commit(
        cluster.core.decide(cluster.image, new ElectLeaders(ElectionType.UNCLEAN, null)));

    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");
  }

  @Test
  void aReplicaWithANewDiskLeadsOnlyIfThereIsNoOther() {
    cluster.assigned("alone", 0);
    restart(1, RecordLoss.SOME);

    restart(0, RecordLoss.ALL);
    cluster.reportEnds("a", 0, 8);

    assertThat(state()).isEqualTo("leader 1, ISR [1], eligible []");
    assertThat(cluster.topic("alone").partitions().get(0).leader()).isEqualTo(new BrokerId(0));
  }

  @Test
  void anUncleanElectionEndsTheEligibility() {
    cluster.fence(0);
    restart(2, RecordLoss.NONE);

    cluster.commit(
        cluster.core.decide(cluster.image, new ElectLeaders(ElectionType.UNCLEAN, null)));

    assertThat(state()).isEqualTo("leader 2, ISR [2], eligible []");
  }

  @Test
  void soDoesAnIsrThatIsLargeEnough() {
    restart(2, RecordLoss.NONE);
    cluster.joins("a", 2);
    assertThat(state()).isEqualTo("leader 0, ISR [0, 2], eligible []");
  }

  @Test
  void soDoesTheRemovalOfTheBroker() {
    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(new BrokerId(1))));
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");
  }

  @Test
  void soDoesALowerMinimumOfTheTopic() {
    setMinIsr("1");
    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");
  }

  @Test
  void aMinimumThatWasLoweredElsewhereIsFoundByTheNextCheck() {
    assertThat(cluster.commit(cluster.due(TopicControl.FOLLOW_MIN_ISR))).isZero();
    cluster.apply(new TopicConfigsChanged(cluster.topic("a").id(), Map.of(MIN_ISR, "1"), Set.of()));

    cluster.commit(cluster.due(TopicControl.FOLLOW_MIN_ISR));

    assertThat(state()).isEqualTo("leader 0, ISR [0], eligible []");
  }

  private void restart(int id, RecordLoss loss) {
    cluster.unfence(cluster.commit(cluster.restarted(id, loss)));
  }

  private void setMinIsr(String value) {
    ConfigAlteration change =
        ConfigAlteration.incremental("a", List.of(ConfigOperation.set(MIN_ISR, value)));
    cluster.commit(
        cluster.core.decide(cluster.image, new AlterTopicConfigs(List.of(change), false)));
  }

  private String state() {
    PartitionRegistration partition = cluster.topic("a").partitions().get(0);
    return "leader %s, ISR %s, eligible %s"
        .formatted(partition.leader(), partition.isr(), partition.eligibleLeaders());
  }
}
