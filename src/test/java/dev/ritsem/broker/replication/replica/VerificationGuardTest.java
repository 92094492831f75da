package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.producer.TransactionTerms;
import dev.ritsem.broker.replication.role.VerificationGuard;
import dev.ritsem.broker.replication.role.VerificationGuards;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class VerificationGuardTest {
  private final VerificationGuard guard = new VerificationGuard(3, true);
  private final List<String> told = new ArrayList<>();

  @Test
  void theFirstWaiterVerifiesAndAllAreNotifiedInOrder() {
    assertThat(wait("a")).isTrue();
    assertThat(wait("b")).isFalse();
    assertThat(told).isEmpty();

    guard.settle(ErrorCode.NONE);
    assertThat(wait("c")).as("it is known now").isFalse();
    assertThat(told).containsExactly("a NONE", "b NONE", "c NONE");
  }

  @Test
  void afterAFailedVerificationTheNextWaiterVerifiesAgain() {
    wait("a");
    guard.settle(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assertThat(wait("b")).isTrue();
    guard.settle(ErrorCode.NONE);
    assertThat(told).containsExactly("a COORDINATOR_NOT_AVAILABLE", "b NONE");
  }

  @Test
  void aWaiterThatArrivesDuringTheNotificationIsNotifiedLast() {
    guard.await(verdict -> {
      told.add("a");
      assertThat(wait("c")).as("its verdict is on the way").isFalse();
    });
    wait("b");
    guard.settle(ErrorCode.NONE);
    assertThat(told).containsExactly("a", "b NONE", "c NONE");
  }

  @Test
  void theNumberOfWaitersIsLimited() {
    for (int i = 0; i < VerificationGuard.WAITING_MAX; i++) {
      wait("waits");
    }
    assertThat(wait("one too many")).isFalse();
    assertThat(told).containsExactly("one too many NETWORK_EXCEPTION");
    guard.settle(ErrorCode.NONE);
    assertThat(told).hasSize(VerificationGuard.WAITING_MAX + 1);
  }

  @Test
  void theTermsAreThoseOfTheLowestSequenceUntilItIsVoid() {
    guard.seen(5);
    assertThat(guard.terms()).isEqualTo(TransactionTerms.verified(3, true));
    guard.seen(1);
    assertThat(Objects.requireNonNull(guard.terms()).lowestSequence()).isEqualTo(1);
    guard.makeVoid();
    assertThat(guard.terms()).isNull();
  }

  @Test
  void onlyAGuardWithoutWaitersIsUnused() {
    assertThat(guard.isUnused()).as("it is new").isFalse();
    assertThat(guard.isUnused()).isTrue();
    guard.seen(1);
    assertThat(guard.isUnused()).isFalse();
    wait("a");
    assertThat(guard.isUnused()).as("somebody waits").isFalse();
  }

  private boolean wait(String who) {
    return guard.await(verdict -> told.add(who + " " + verdict));
  }

  /** Its transaction may end under the next leader, which does not know the guard. */
  @Test
  void aGuardThatIsRequestedAfterTheLeadersEndIsForgotten() {
    VerificationGuards guards = new VerificationGuards();
    assertThat(guardOf(guards).isForgotten()).isFalse();
    guards.forgetAll();
    assertThat(guardOf(guards).isForgotten()).isTrue();
  }

  @Test
  void theGuardsOfAnIdleReplicaAreForgottenUnlessItLeadsNext() {
    IdleState leads = new IdleState(ClosedLog.unwritten(LogOwnerFixture.ID), () -> {});
    VerificationGuard taken = guardOf(leads.guards());
    leads.end(leads.guards());
    assertThat(taken.isForgotten()).isFalse();

    IdleState follows = new IdleState(ClosedLog.unwritten(LogOwnerFixture.ID), () -> {});
    VerificationGuard left = guardOf(follows.guards());
    follows.end(null);
    assertThat(left.isForgotten()).isTrue();
    assertThat(guardOf(follows.guards()).isForgotten()).isTrue();
  }

  private static VerificationGuard guardOf(VerificationGuards guards) {
    return Objects.requireNonNull(guards.guard(null, "user", 1, (short) 0, 0, true));
  }
}
