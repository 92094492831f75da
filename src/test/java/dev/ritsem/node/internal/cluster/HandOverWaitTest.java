package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.node.internal.cluster.HandOverWait.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When a stopping node gives up to hand over its leaderships. */
class HandOverWaitTest {
  private static final List<BrokerId> VOTERS =
      List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));

  private final Set<BrokerId> staying = new HashSet<>();
  private final HandOverWait wait = new HandOverWait(staying::contains);
  private final SortedMap<BrokerId, BrokerRegistration> brokers = new TreeMap<>();

  private void fenced(int id, boolean inOrder) {
    BrokerId broker = new BrokerId(id);
    brokers.put(
        broker,
        new BrokerRegistration(
            broker, new UUID(0, id), 1, null, true, inOrder, List.of(), List.of()));
  }

  private Verdict after(int checks, boolean holdsLease) {
    for (int i = 1; i < checks; i++) {
      assertThat(wait.check(holdsLease, VOTERS, new BrokersImage(brokers))).isEqualTo(Verdict.WAIT);
    }
    return wait.check(holdsLease, VOTERS, new BrokersImage(brokers));
  }

  @Test
  void theLastVoterWaitsOnlyForAMoment() {
    fenced(1, true);
    fenced(2, true);

    assertThat(after(3, true)).isEqualTo(Verdict.MAJORITY_HAS_STOPPED);
  }

  @Test
  void neitherFencedVotersNorOtherBrokersThatHaveStoppedEndTheWait() {
    fenced(1, true);
    fenced(2, false);
    fenced(4, true);

    assertThat(after(100, true)).isEqualTo(Verdict.WAIT);
  }

  @Test
  void aVoterThatHasStoppedOnlyAsABrokerStillCounts() {
    fenced(1, true);
    fenced(2, true);
    staying.add(new BrokerId(2));

    assertThat(after(100, true)).isEqualTo(Verdict.WAIT);
  }

  @Test
  void twoSecondsWithoutALeaseEndItUnlessTheLeaseReturnsMeanwhile() {
    assertThat(after(20, false)).isEqualTo(Verdict.WAIT);
    assertThat(after(1, true)).isEqualTo(Verdict.WAIT);

    assertThat(after(21, false)).isEqualTo(Verdict.MAJORITY_IS_UNREACHABLE);
  }
}
