package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.log.manifest.SealedSegment;
import dev.ritsem.broker.metadata.topic.PartitionRecovery;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameFollower;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameLeader;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameOffline;
import dev.ritsem.broker.replication.replica.ReplicaState.Assignment;
import dev.ritsem.broker.replication.replica.ReplicaState.Follower;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.broker.replication.replica.ReplicaState.Offline;
import dev.ritsem.broker.replication.replica.ReplicaState.RoleState;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaCoreTest {
  private static final BrokerId SELF = new BrokerId(1);
  private static final BrokerId OTHER = new BrokerId(2);
  private static final BrokerId THIRD = new BrokerId(3);
  private static final int PARTITION_EPOCH = 9;

  private final ReplicaCore core = new ReplicaCore(SELF);

  /** Each role after each: with a newer epoch, in the same one, and out of date. */
  @ParameterizedTest(name = "{0} at {1}, then {2} of leader epoch {3} partition epoch {4}: {5}")
  @CsvSource({
    "Offline,  5, Leader,   6, 10, changes",
    "Offline,  5, Follower, 6, 10, changes",
    "Offline,  5, Offline,  6, 10, changes",
    "Offline,  5, Offline,  5, 10, goes on",
    "Offline,  5, Leader,   5, 10, breaks",
    "Offline,  5, Follower, 5, 10, breaks",
    "Follower, 5, Leader,   6, 10, changes",
    "Follower, 5, Leader,   5, 10, breaks",
    "Follower, 5, Follower, 6, 10, changes",
    "Follower, 5, Follower, 5, 10, goes on",
    "Follower, 5, Third,    5, 10, breaks",
    "Follower, 5, Third,    6, 10, changes",
    "Follower, 5, Offline,  6, 10, changes",
    "Follower, 5, Offline,  5, 10, breaks",
    "Leader,   5, Leader,   6, 10, changes",
    "Leader,   5, Leader,   5, 10, goes on",
    "Leader,   5, Follower, 6, 10, changes",
    "Leader,   5, Follower, 5, 10, breaks",
    "Leader,   5, Offline,  6, 10, changes",
    "Leader,   5, Offline,  5, 10, breaks",
    "Leader,   5, Leader,   5,  9, goes on",
    "Leader,   5, Leader,   5,  8, ignored",
    "Leader,   5, Follower, 4, 10, ignored",
    "Leader,   5, Leader,   6,  8, ignored",
    "Follower, 5, Leader,   4, 10, ignored",
    "Offline,  5, Leader,   6,  8, ignored",
  })
  void roles_follow_each_other_as_the_table_says(
      String from, int fromEpoch, String to, int epoch, int partitionEpoch, String outcome) {
    ReplicaState state = state(from, fromEpoch);
    Assignment assignment = assignment(to, epoch, partitionEpoch);
    switch (outcome) {
      case "changes" -> {
        ReplicaEvent event = core.follow(state, assignment).orElseThrow();
        ReplicaState next = core.replay(state, event);
        assertThat(next.role()).isInstanceOf(typeOf(to));
        assertThat(next.leaderEpoch()).isEqualTo(new LeaderEpoch(epoch));
        assertThat(next.partitionEpoch()).isEqualTo(partitionEpoch);
      }
      case "goes on" -> {
        assertThat(core.follow(state, assignment)).isEmpty();
        assertThat(core.isOfRole(state, assignment)).isTrue();
      }
      case "ignored" -> {
        assertThat(core.follow(state, assignment)).isEmpty();
        assertThat(core.isOfRole(state, assignment)).isFalse();
      }
      default -> assertThatIllegalStateException().isThrownBy(() -> core.follow(state, assignment));
    }
  }

  @Test
  void aNewReplicaAcceptsAnyRoleFromEpochZero() {
    assertThat(core.follow(ReplicaState.INITIAL, assignment("Leader", 0, 0)))
        .contains(new BecameLeader(LeaderEpoch.FIRST, 0, List.of(SELF, OTHER)));
    assertThat(core.follow(ReplicaState.INITIAL, assignment("Follower", 0, 0)))
        .contains(new BecameFollower(LeaderEpoch.FIRST, 0, OTHER));
    assertThat(core.follow(ReplicaState.INITIAL, assignment("Offline", 0, 0)))
        .contains(new BecameOffline(LeaderEpoch.FIRST, 0));
  }

  @Test
  void aManifestIsJournaledAsTheDifferenceToTheLastOne() {
    SealedSegment first = new SealedSegment(0, 10, 700, 1);
    SealedSegment second = new SealedSegment(10, 20, 700, 3);
    SealedSegment third = new SealedSegment(20, 30, 700, 5);
    LogManifest before = LogManifest.EMPTY.withSegments(List.of(first, second));
    LogManifest after = LogManifest.startingAt(10).withSegments(List.of(second, third));
    ReplicaState state =
        core.replay(
            ReplicaState.INITIAL, core.logChanged(ReplicaState.INITIAL, before).orElseThrow());

    ReplicaEvent event = core.logChanged(state, after).orElseThrow();

    assertThat(event)
        .isEqualTo(new ReplicaEvent.LogChanged(after.withSegments(List.of(third)), List.of(0L)));
    assertThat(core.replay(state, event).log()).isEqualTo(after);
    assertThat(core.logChanged(state, before)).isEmpty();
    assertThat(core.replay(state, new ReplicaEvent.Deleted()).log()).isEqualTo(LogManifest.EMPTY);
  }

  @Test
  void afterLostEventsOnlyAWholeManifestIsBelieved() {
    ReplicaState lost = core.replay(state("Leader", 5), new ReplicaEvent.EventsLost());
    assertThat(lost.log().isLost()).isTrue();
    assertThat(lost.leaderEpoch()).isEqualTo(LeaderEpoch.NONE);
    assertThat(core.replay(ReplicaState.INITIAL, new ReplicaEvent.EventsLost()).hadRole()).isTrue();

    LogManifest whole =
        LogManifest.startingAt(7).withSegments(List.of(new SealedSegment(0, 10, 500, 3)));
    ReplicaState stillLost = core.replay(lost, new ReplicaEvent.LogChanged(whole, List.of()));
    assertThat(stillLost.log()).isEqualTo(LogManifest.lost(7));
    assertThat(core.replay(stillLost, core.logChanged(stillLost, whole).orElseThrow()).log())
        .isEqualTo(whole);
  }

  @ParameterizedTest
  @CsvSource({"Leader", "Follower", "Offline"})
  void aDeletedReplicaAcceptsTheRegistrationOfAnOldImage(String role) {
    ReplicaState deleted = core.replay(state(role, 5), new ReplicaEvent.Deleted());

    assertThat(core.follow(deleted, assignment(role, 5, PARTITION_EPOCH))).isEmpty();
  }

  @Test
  void epochsNeverDecreaseAndRepeatedRegistrationsChangeNothing() {
    Seeds.forEach(
        ReplicaCoreTest.class,
        200,
        seed -> {
          Random random = Seeds.random(seed);
          ReplicaState state = ReplicaState.INITIAL;
          Registration controller = new Registration(0, 0, OTHER);
          for (int step = 0; step < 50; step++) {
            Registration said = controller;
            if (random.nextBoolean()) {
              said = said.next(random);
              controller = said;
            }
            ReplicaState before = state;
            state = heard(state, said.assignment());
            // An old registration may arrive late.
            state = heard(state, said.older(random).assignment());
            assertThat(state.leaderEpoch()).isGreaterThanOrEqualTo(before.leaderEpoch());
            assertThat(state.partitionEpoch()).isGreaterThanOrEqualTo(before.partitionEpoch());
            assertThat(core.follow(state, said.assignment())).isEmpty();
            assertThat(core.isOfRole(state, said.assignment())).isTrue();
          }
        });
  }

  /** What a correct controller does with a partition. */
  private record Registration(int leaderEpoch, int partitionEpoch, @Nullable BrokerId leader) {
    Registration next(Random random) {
      List<BrokerId> leaders = List.of(SELF, OTHER, THIRD);
      BrokerId chosen = random.nextInt(4) == 0 ? null : leaders.get(random.nextInt(3));
      boolean same = chosen == null ? leader == null : chosen.equals(leader);
      return new Registration(same ? leaderEpoch : leaderEpoch + 1, partitionEpoch + 1, chosen);
    }

    Registration older(Random random) {
      int back = 1 + random.nextInt(3);
      return new Registration(leaderEpoch - back, partitionEpoch - back, THIRD);
    }

    Assignment assignment() {
      return new Assignment(
          leader,
          new LeaderEpoch(Math.max(-1, leaderEpoch)),
          partitionEpoch,
          List.of(SELF, OTHER, THIRD),
          List.of(SELF, OTHER, THIRD),
          false,
          false,
          PartitionRecovery.NONE);
    }
  }

  private ReplicaState heard(ReplicaState state, Assignment assignment) {
    return core.follow(state, assignment).map(event -> core.replay(state, event)).orElse(state);
  }

  private static ReplicaState state(String role, int epoch) {
    LeaderEpoch leaderEpoch = new LeaderEpoch(epoch);
    RoleState roleState =
        switch (role) {
          case "Leader" -> new Leader(leaderEpoch, List.of(SELF, OTHER));
          case "Follower" -> new Follower(leaderEpoch, OTHER);
          default -> new Offline(leaderEpoch);
        };
    return new ReplicaState(roleState, PARTITION_EPOCH, 0L);
  }

  private static Assignment assignment(String role, int epoch, int partitionEpoch) {
    BrokerId leader =
        switch (role) {
          case "Leader" -> SELF;
          case "Follower" -> OTHER;
          case "Third" -> THIRD;
          default -> null;
        };
    return new Assignment(
        leader,
        new LeaderEpoch(epoch),
        partitionEpoch,
        List.of(SELF, OTHER, THIRD),
        List.of(SELF, OTHER),
        false,
        false,
        PartitionRecovery.NONE);
  }

  private static Class<? extends RoleState> typeOf(String role) {
    return switch (role) {
      case "Leader" -> Leader.class;
      case "Offline" -> Offline.class;
      default -> Follower.class;
    };
  }
}
