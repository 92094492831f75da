package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Errors of a server that is not ready yet; a client would retry. */
final class PassingErrors {
  private static final Set<Short> CODES =
      Set.of(
          Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
          Errors.UNKNOWN_TOPIC_ID.code(),
          Errors.LEADER_NOT_AVAILABLE.code(),
          Errors.NOT_LEADER_OR_FOLLOWER.code(),
          Errors.COORDINATOR_LOAD_IN_PROGRESS.code(),
          Errors.COORDINATOR_NOT_AVAILABLE.code(),
          Errors.NOT_COORDINATOR.code(),
          // A coordinator may be busy; and Ritsem has the first batch of a new producer sent again.
          Errors.NOT_ENOUGH_REPLICAS.code(),
          Errors.CONCURRENT_TRANSACTIONS.code());

  private PassingErrors() {}

  static boolean areIn(JsonNode answer) {
    if (CODES.contains(answer.path("errorCode").shortValue())
        || CODES.contains(answer.path("partitionErrorCode").shortValue())) {
      return true;
    }
    for (JsonNode inner : answer) {
      if (areIn(inner)) {
        return true;
      }
    }
    return false;
  }
}
