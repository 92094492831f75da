package dev.ritsem.broker.coordinator;

import dev.ritsem.broker.coordinator.CoordinatorTurns.Work;

/**
 * Sends the responses that a commit releases: thousands may have waited, and each may be slow to
 * build. See {@link CoordinatorTurns#respond}.
 */
@FunctionalInterface
interface AnswerTurns {
  void respond(String account, String entityId, Work response);
}
