package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VoterProbesTest {
  private static final int VOTERS = 3;
  private static final int ROUNDS = VoterProbes.ROUNDS_PER_PROBE + VoterProbes.UNANSWERED_MAX - 1;
  private static final List<VoterAddress> OTHERS = List.of(voter(1), voter(2));

  private final VoterProbes probes = new VoterProbes();

  @Test
  void aMemberIsCutOffWhenAMajorityStaysSilent() {
    run(ROUNDS - 1, OTHERS, Set.of());
    assertThat(probes.isCutOff(VOTERS)).isFalse();

    run(1, OTHERS, Set.of());
    assertThat(probes.isCutOff(VOTERS)).isTrue();
  }

  @Test
  void oneSilentVoterOfThreeIsNoReason() {
    run(10 * ROUNDS, OTHERS, Set.of(2));
    assertThat(probes.silent()).containsExactly(new BrokerId(1));
    assertThat(probes.isCutOff(VOTERS)).isFalse();
  }

  @Test
  void aLateResponseCounts() {
    run(ROUNDS - 1, OTHERS, Set.of());
    probes.responded(new BrokerId(1));

    run(2, OTHERS, Set.of());
    assertThat(probes.isCutOff(VOTERS)).isFalse();
  }

  @Test
  void votersThatHaveLeftDoNotCount() {
    run(ROUNDS - 1, OTHERS, Set.of());
    run(ROUNDS, List.of(voter(1)), Set.of());
    assertThat(probes.isCutOff(VOTERS)).isFalse();
  }

  private void run(int rounds, List<VoterAddress> members, Set<Integer> responding) {
    for (int round = 0; round < rounds; round++) {
      probes.nextRound(members).stream()
          .map(VoterAddress::id)
          .filter(id -> responding.contains(id.value()))
          .forEach(probes::responded);
    }
  }

  private static VoterAddress voter(int id) {
    return new VoterAddress(new BrokerId(id), new NodeAddress("127.0.0.1", id));
  }
}
