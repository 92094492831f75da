package dev.ritsem.client.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.Test;

/** The last check before a node without visible replicas stops. */
class DecommissionTest {
  private final OneBroker broker = new OneBroker();

  private DecommissionStep next() {
    return broker
        .reader
        .state()
        .thenCompose(new Decommission(broker.reader, OneBroker.ID)::next)
        .toCompletableFuture()
        .join();
  }

  @Test
  void anEmptyNodeStops() {
    assertThat(next()).isEqualTo(new DecommissionStep.Stop());
  }

  @Test
  void aNodeWithReplicasOfAHiddenTopicDoesNotStop() {
    broker.storedTopics.add("secret");
    assertThat(next()).isEqualTo(new DecommissionStep.HiddenReplicas());
  }

  @Test
  void aNodeWhoseLogDirectoriesAreNotKnownDoesNotStop() {
    broker.directoriesError = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    assertThatThrownBy(this::next).hasCauseInstanceOf(ClusterAuthorizationException.class);
  }
}
