package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EmptyVotersTest {
  private long imageVersion = 5;
  private final EmptyVoters voters =
      new EmptyVoters(
          () -> Stream.of(1, 2, 3).map(BrokerId::new).toList(), () -> imageVersion, () -> true);

  private void greets(int id, @Nullable String clusterId) {
    voters.announced(
        new NodeAnnouncement(
            new BrokerId(id), "x", new NodeAddress("localhost", id), clusterId, false, 3, 0, 0));
  }

  @Test
  void onlyAMajorityOfTheVotersLosesTheQuorum() {
    greets(2, null);
    greets(4, null);
    assertThat(voters.ifTooMany()).isEmpty();

    greets(3, null);
    assertThat(voters.ifTooMany()).containsExactly(new BrokerId(2), new BrokerId(3));

    greets(3, "mounted-again");
    assertThat(voters.ifTooMany()).isEmpty();
  }

  @Test
  void aChangeOfTheMetadataProvesAQuorum() {
    greets(2, null);
    greets(3, null);

    imageVersion++;

    assertThat(voters.ifTooMany()).isEmpty();
  }
}
