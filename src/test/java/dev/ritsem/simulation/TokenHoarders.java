package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.simulation.PressureSimulationTest.Mechanism;
import java.util.List;
import java.util.Set;

/**
 * Users who keep creating delegation tokens. Whichever controllers have admitted them, each user
 * and all together stay within their part of {@link MetadataGrower#SNAPSHOT_BYTES_MAX}.
 */
final class TokenHoarders {
  private static final int USERS = 30;
  private static final int PAUSE_MS = 100;

  /** A token counts 192 bytes. So one fits into a user's part, and this many into that of all. */
  private static final int TOKENS_MAX = 15;

  private final Set<Mechanism> reached;

  TokenHoarders(Set<Mechanism> reached) {
    this.reached = reached;
  }

  void start(Cluster cluster) {
    assertThat(requesters(cluster.observer().image()))
        .as("the users of all tokens")
        .doesNotHaveDuplicates()
        .hasSizeLessThanOrEqualTo(TOKENS_MAX);
    long nowMs = cluster.scheduler().nowMs();
    if (nowMs < Simulation.FAULTS_MS) {
      String id = "token-" + nowMs;
      String user = "User:" + (10 + cluster.random().nextInt(USERS));
      Operator.ask(
          cluster,
          new CreateDelegationToken(
              new StoredToken(id, id, user, user, List.of(), 0, Long.MAX_VALUE, Long.MAX_VALUE)));
    }
    cluster.scheduler().afterMs(PAUSE_MS, () -> start(cluster));
  }

  /** The same limit, which also notes why it refuses tokens. */
  GrowthLimit watched(GrowthLimit limit) {
    return (image, request, events) -> {
      try {
        limit.check(image, request, events);
      } catch (WireException refusal) {
        if (request instanceof CreateDelegationToken create) {
          List<String> users = requesters(image);
          if (users.contains(create.token().requester())) {
            reached.add(Mechanism.TOKEN_REFUSED_FOR_ITS_USER);
          } else if (users.size() == TOKENS_MAX) {
            reached.add(Mechanism.TOKEN_REFUSED_FOR_ALL_USERS);
          }
        }
        throw refusal;
      }
    };
  }

  private static List<String> requesters(ClusterImage image) {
    return DelegationTokensImage.of(image).all().stream().map(StoredToken::requester).toList();
  }
}
