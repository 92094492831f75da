package dev.ritsem.simulation;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.wire.routing.PayerTag;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Gives the requests that a node makes for a user an account of their own. It must never pay,
 * because a {@link PayerTag} names the user.
 */
final class Payers {
  static final String NODE = "User:node";

  private static final Set<ApiKeys> FOR_USERS =
      Set.of(
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
          ApiKeys.WRITE_SHARE_GROUP_STATE);

  private Payers() {}

  static String accountOf(int address, ApiMessage request) {
    return address < Workload.FIRST_ADDRESS && FOR_USERS.contains(ApiKeys.forId(request.apiKey()))
        ? NODE
        : InProcessConnection.ACCOUNT;
  }

  static void checkThatTheNodePaysNothing(MemoryBudget memory) {
    if (memory.lastRefusal().filter(refusal -> refusal.owner().equals(NODE)).isPresent()
        || memory.heaviest(Integer.MAX_VALUE).stream().anyMatch(one -> one.owner().equals(NODE))) {
      throw new AssertionError(
          "a node pays for its user: %s, %s"
              .formatted(memory.heaviest(Integer.MAX_VALUE), memory.lastRefusal()));
    }
  }
}
