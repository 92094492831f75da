package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.HeartbeatReply;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicRequest.ElectLeaders;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOfflineReplicas;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOnlineReplicas;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Brokers start, stop, restart, leave and lose log directories while leaders propose ISRs, replicas
 * are reassigned, leaders are elected, and controllers are replaced during their commits. The test
 * knows which replicas have all acknowledged records; every leader must be one of them. A broker
 * that crashes may lose records, as long as another replica that was once in sync has them.
 */
@Tag("pre-merge")
class PartitionModelTest {
  private static final int SEEDS = 300;
  private static final int STEPS = 200;
  private static final int BROKERS = 5;

  @Test
  void everyLeaderHasAllAcknowledgedRecords() {
    Seeds.forEach(PartitionModelTest.class, SEEDS, seed -> new Run(seed).run());
  }

  private static final class Run {
    private final Random random;
    private final ClusterFixture cluster;

    /** Per partition the brokers that have all acknowledged records. */
    private final Map<TopicPartition, Set<BrokerId>> complete = new HashMap<>();

    Run(long seed) {
      this.random = Seeds.random(seed);
      this.cluster = new ClusterFixture(ClusterFixture.settings(), seed);
    }

    void run() {
      for (int id = 0; id < BROKERS; id++) {
        cluster.start(id, null);
      }
      cluster.created("a", 3, 3);
      cluster.created("b", 2, 2);
      cluster.create(new NewTopic("d", 3, 3, Map.of("min.insync.replicas", "2")));
      cluster.create(new NewTopic("e", 2, 4, Map.of("min.insync.replicas", "3")));
      cluster.created("c", 1, 1);
      for (TopicPartition partition : partitions()) {
        complete.put(partition, new HashSet<>(registration(partition).isr()));
      }
      for (int step = 0; step < STEPS; step++) {
        ClusterImage before = cluster.image;
        try {
          act(before);
        } catch (WireException refused) {
          assertThat(cluster.image).as("a refused request changes nothing").isSameAs(before);
        }
        check(before);
      }
    }

    private void act(ClusterImage before) {
      BrokerId id = new BrokerId(random.nextInt(BROKERS));
      BrokerRegistration broker = BrokersImage.of(cluster.image).find(id);
      switch (random.nextInt(18)) {
        case 0 -> restart(id, broker == null || random.nextBoolean());
        case 1, 2, 3, 4 -> heartbeat(broker, false);
        case 5 -> heartbeat(broker, true);
        case 6, 7 -> {
          if (broker != null) {
            commit(cluster.core.decide(cluster.image, new FenceBroker(id, broker.epoch())));
          }
        }
        case 8, 9, 10 -> {
          propose();
          compareLogs();
        }
        case 11 -> acknowledge();
        case 12 -> {
          reassign();
          forgetAbandonedRecords(before);
        }
        case 13 -> loseFiles(broker);
        case 14, 15, 16 -> reportLogs(broker);
        default -> {
          if (random.nextInt(4) == 0) {
            cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(id)));
            mayHaveLost(id);
            forgetAbandonedRecords(before);
          } else if (random.nextBoolean()) {
            commit(cluster.due(TopicControl.BALANCE_LEADERS));
          } else {
            commit(
                cluster.core.decide(cluster.image, new ElectLeaders(ElectionType.PREFERRED, null)));
          }
        }
      }
    }

    private void restart(BrokerId id, boolean crashed) {
      if (crashed) {
        cluster.commit(cluster.restarted(id.value(), RecordLoss.SOME));
        mayHaveLost(id);
      } else {
        commit(cluster.restarted(id.value(), RecordLoss.NONE));
      }
    }

    private void mayHaveLost(BrokerId id) {
      for (TopicPartition partition : partitions()) {
        if (random.nextBoolean() && knownCopies(partition).anyMatch(other -> !other.equals(id))) {
          complete(partition).remove(id);
        }
      }
    }

    /** The replicas that have all acknowledged records, and that an election would wait for. */
    private Stream<BrokerId> knownCopies(TopicPartition partition) {
      PartitionRegistration now = registration(partition);
      return complete(partition).stream()
          .filter(id ->
              now.isr().contains(id)
                  || now.eligibleLeaders().contains(id)
                  || (now.recovery().candidates().contains(id)
                      && BrokersImage.of(cluster.image).find(id) != null));
    }

    /** An operator can remove the last copy, with its broker or with its replica. */
    private void forgetAbandonedRecords(ClusterImage before) {
      for (TopicPartition partition : partitions()) {
        if (knownCopies(partition).findAny().isEmpty()) {
          assertThat(
                  Stream.of(before, cluster.image)
                      .map(image -> TopicsImage.of(image).partition(partition)))
              .anyMatch(known -> known != null && known.recovery().comparing());
          complete(partition).addAll(registration(partition).replicas());
        }
      }
    }

    private void reportLogs(@Nullable BrokerRegistration broker) {
      for (TopicPartition partition : partitions()) {
        if (broker != null && registration(partition).recovery().comparing()) {
          long end = complete(partition).contains(broker.id()) ? 10 : 5;
          cluster.report(
              topic(partition),
              partition.partition(),
              cluster.log(registration(partition), broker.id().value(), end));
        }
      }
    }

    private void heartbeat(@Nullable BrokerRegistration broker, boolean leaves) {
      if (broker != null) {
        BrokerHeartbeat heartbeat =
            new BrokerHeartbeat(broker.id(), broker.epoch(), cluster.image.version(), true, leaves);
        HeartbeatReply reply = commit(cluster.core.decide(cluster.image, heartbeat));
        if (reply != null
            && reply.shouldShutDown()
            && BrokersImage.of(cluster.image).isActive(broker.id())) {
          assertThat(partitions())
              .as("what it leads on could be led by nobody else")
              .filteredOn(partition -> registration(partition).isLedBy(broker.id()))
              .allMatch(partition ->
                  registration(partition).isr().stream()
                      .noneMatch(id -> mayLead(registration(partition), id)));
        }
      }
    }

    /** A leader proposes replicas that have caught up, sometimes with outdated knowledge. */
    private void propose() {
      TopicPartition partition = pick(partitions());
      PartitionRegistration now = registration(partition);
      BrokerId leader = now.leader();
      if (leader == null) {
        return;
      }
      List<IsrMember> isr = new ArrayList<>();
      for (BrokerId replica : now.replicas()) {
        BrokerRegistration broker = BrokersImage.of(cluster.image).find(replica);
        if (broker != null && (replica.equals(leader) || random.nextInt(3) > 0)) {
          isr.add(new IsrMember(replica, broker.epoch() - (random.nextInt(12) == 0 ? 1 : 0)));
        }
      }
      Set<BrokerId> caughtUp = new HashSet<>(complete(partition));
      isr.forEach(member -> caughtUp.add(member.id()));
      complete.put(partition, caughtUp);
      IsrProposal proposal =
          new IsrProposal(
              topic(partition).id(),
              partition.partition(),
              now.leaderEpoch() - (random.nextInt(12) == 0 ? 1 : 0),
              now.partitionEpoch() - (random.nextInt(12) == 0 ? 1 : 0),
              isr);
      commit(
          cluster.core.decide(
              cluster.image,
              new AlterPartitions(
                  leader, cluster.broker(leader.value()).epoch(), List.of(proposal))));
    }

    /** A leader acknowledges a record that all in-sync replicas have, and possibly no other. */
    private void acknowledge() {
      TopicPartition partition = pick(partitions());
      PartitionRegistration now = registration(partition);
      if (now.leader() != null && now.eligibleLeaders().isEmpty()) {
        complete.put(partition, new HashSet<>(now.isr()));
      }
    }

    /** Some replicas of a running broker are offline, or in use again. */
    private void loseFiles(@Nullable BrokerRegistration broker) {
      if (broker != null) {
        List<PartitionRef> lost = new ArrayList<>();
        for (TopicPartition partition : partitions()) {
          if (random.nextInt(3) == 0) {
            lost.add(new PartitionRef(topic(partition).id(), partition.partition()));
          }
        }
        commit(
            cluster.core.decide(
                cluster.image,
                random.nextBoolean()
                    ? new ReportOfflineReplicas(broker.id(), broker.epoch(), lost)
                    : new ReportOnlineReplicas(broker.id(), broker.epoch(), lost)));
      }
    }

    private boolean mayLead(PartitionRegistration partition, BrokerId replica) {
      return BrokersImage.of(cluster.image).mayLead(replica)
          && partition.isOnline(replica, BrokersImage.of(cluster.image));
    }

    /** The leaders of some reassignments find all in-sync replicas equal. */
    private void compareLogs() {
      for (TopicPartition partition : partitions()) {
        PartitionRegistration now = registration(partition);
        if (now.awaitsComparison() && now.leader() != null && random.nextBoolean()) {
          boolean isDone =
              now.targetReplicas().stream()
                  .anyMatch(id -> now.isr().contains(id) && mayLead(now, id));
          PartitionRegistration after =
              cluster.compare(
                  partition.topic(),
                  partition.partition(),
                  now.isr().stream()
                      .map(id -> new ComparedDigests.ReplicaDigest(id, 1, false))
                      .toList());
          assertThat(after.reassigning()).as("%s was compared", now).isEqualTo(!isDone);
        }
      }
    }

    private void reassign() {
      TopicPartition partition = pick(partitions());
      if (registration(partition).reassigning() && random.nextInt(3) == 0) {
        commit(
            cluster.core.decide(
                cluster.image,
                new AlterReassignments(List.of(new NewReassignment(partition, null)), true)));
        return;
      }
      List<Integer> target = new ArrayList<>(List.of(0, 1, 2, 3, 4));
      Collections.shuffle(target, random);
      commit(
          cluster.core.decide(
              cluster.image,
              new AlterReassignments(
                  List.of(new NewReassignment(partition, target.subList(0, 1 + random.nextInt(3)))),
                  random.nextBoolean())));
    }

    /**
     * Commits a decision and responds. Sometimes commits only its first events; then another
     * controller takes over, and there is no response.
     */
    private <T> @Nullable T commit(ControllerResult<T> result) {
      if (result.events().size() < 2 || random.nextInt(4) > 0) {
        return cluster.commit(result);
      }
      int committed = random.nextInt(result.events().size());
      result.events().subList(0, committed).forEach(cluster::apply);
      cluster.commit(
          cluster.core.start(cluster.image, ClusterFixture.CLUSTER_ID, new BrokerId(committed)));
      return null;
    }

    private void check(ClusterImage before) {
      for (TopicPartition partition : partitions()) {
        PartitionRegistration now = registration(partition);
        BrokerId leader = now.leader();
        if (now.recovery().comparing()) {
          assertThat(leader).isNull();
          continue;
        }
        assertThat(complete(partition))
            .as("%s is in sync: %s", partition, now)
            .containsAll(now.isr())
            .containsAll(now.eligibleLeaders());
        if (leader != null) {
          assertThat(now.isOnline(leader, BrokersImage.of(cluster.image)))
              .as("who leads can do so")
              .isTrue();
          assertThat(mayLead(now, leader) || now.isr().stream().noneMatch(id -> mayLead(now, id)))
              .as("who leaves leads nothing that another could lead")
              .isTrue();
        } else {
          assertThat(now.isr())
              .as("somebody could lead")
              .noneMatch(id -> now.isOnline(id, BrokersImage.of(cluster.image)));
          assertThat(now.eligibleLeaders()).noneMatch(id -> mayLead(now, id));
        }
        assertThat(
                now.reassigning()
                    && now.removingReplicas().isEmpty()
                    && now.isr().containsAll(now.addingReplicas())
                    && now.isr().stream().anyMatch(id -> mayLead(now, id)))
            .as("a reassignment is done but not ended: %s", now)
            .isFalse();
        PartitionRegistration earlier = TopicsImage.of(before).partition(partition);
        if (earlier != null) {
          checkSuccession(earlier, now);
        }
      }
    }

    private static void checkSuccession(PartitionRegistration before, PartitionRegistration now) {
      assertThat(now.leaderEpoch()).isGreaterThanOrEqualTo(before.leaderEpoch());
      if (!now.equals(before)) {
        assertThat(now.partitionEpoch()).isGreaterThan(before.partitionEpoch());
      }
      if (!Objects.equals(now.leader(), before.leader())) {
        assertThat(now.leaderEpoch()).isGreaterThan(before.leaderEpoch());
      }
    }

    private List<TopicPartition> partitions() {
      List<TopicPartition> all = new ArrayList<>();
      for (TopicImage topic : TopicsImage.of(cluster.image).all()) {
        for (int i = 0; i < topic.partitions().size(); i++) {
          all.add(new TopicPartition(topic.name(), i));
        }
      }
      return all;
    }

    private Set<BrokerId> complete(TopicPartition partition) {
      return complete.getOrDefault(partition, Set.of());
    }

    private TopicImage topic(TopicPartition partition) {
      return cluster.topic(partition.topic());
    }

    private PartitionRegistration registration(TopicPartition partition) {
      return topic(partition).partitions().get(partition.partition());
    }

    private <T> T pick(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }
  }
}
