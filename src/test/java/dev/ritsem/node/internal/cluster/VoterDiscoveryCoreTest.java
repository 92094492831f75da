package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class VoterDiscoveryCoreTest {
  private static final List<NodeAddress> SERVERS = List.of(address(1), address(2), address(3));

  @Test
  void theVotersOfANewClusterAreTheNodesAtAllAddresses() {
    VoterDiscoveryCore core = new VoterDiscoveryCore(voter(1), SERVERS);
    core.onAnswer(looking(3), List.of());
    assertThat(core.voters()).isEmpty();
    assertThat(core.missing()).containsExactly(address(2));

    core.onAnswer(looking(2), List.of());
    assertThat(core.voters()).contains(List.of(voter(1), voter(2), voter(3)));
  }

  /** It may have been given the addresses of some voters only. */
  @Test
  void aNodeThatIsNoVoterWaitsForOneThatKnowsThem() {
    VoterDiscoveryCore core = new VoterDiscoveryCore(voter(4), List.of(address(1)));
    core.onAnswer(looking(1), List.of());
    assertThat(core.voters()).isEmpty();

    List<VoterAddress> all = List.of(voter(1), voter(2), voter(3));
    core.onAnswer(looking(1), all);
    assertThat(core.voters()).contains(all);
  }

  @Test
  void aMemberOfTheClusterKnowsBetterThanOthers() {
    VoterDiscoveryCore core = new VoterDiscoveryCore(voter(1), SERVERS);
    core.onAnswer(looking(2), List.of(voter(1), voter(2)));
    core.onAnswer(member(3), List.of(voter(1), voter(2), voter(3)));
    core.onAnswer(looking(2), List.of(voter(1), voter(2)));
    assertThat(core.voters()).contains(List.of(voter(1), voter(2), voter(3)));
  }

  /** In any order of messages, with nodes that begin to know at any time. */
  @Test
  @Tag("pre-merge")
  void allNodesFindTheSameVoters() {
    Seeds.forEach(
        VoterDiscoveryCoreTest.class,
        200,
        seed -> {
          Random random = Seeds.random(seed);
          List<VoterAddress> voters = List.of(voter(1), voter(2), voter(3));
          List<VoterDiscoveryCore> nodes = new ArrayList<>();
          for (int id = 1; id <= 5; id++) {
            // The last two are brokers, and know some addresses only.
            List<NodeAddress> known = id <= 3 ? SERVERS : SERVERS.subList(0, 1 + random.nextInt(3));
            nodes.add(new VoterDiscoveryCore(voter(id), known));
          }
          while (nodes.stream().anyMatch(node -> node.voters().isEmpty())) {
            int asking = random.nextInt(nodes.size());
            int asked = random.nextInt(3);
            if (asking != asked) {
              nodes
                  .get(asking)
                  .onAnswer(looking(asked + 1), nodes.get(asked).voters().orElse(List.of()));
            }
            assertThat(nodes)
                .allSatisfy(node ->
                    assertThat(node.voters())
                        .satisfiesAnyOf(
                            found -> assertThat(found).isEmpty(),
                            found -> assertThat(found).contains(voters)));
          }
        });
  }

  private static NodeAnnouncement looking(int id) {
    return new NodeAnnouncement(new BrokerId(id), "x", address(id), null, false, 0, 0, 0);
  }

  private static NodeAnnouncement member(int id) {
    return new NodeAnnouncement(new BrokerId(id), "x", address(id), "cluster", true, 3, 0, 0);
  }

  private static VoterAddress voter(int id) {
    return new VoterAddress(new BrokerId(id), address(id));
  }

  private static NodeAddress address(int id) {
    return new NodeAddress("10.0.0." + id, 9_093);
  }
}
