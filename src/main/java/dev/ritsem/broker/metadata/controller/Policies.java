package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.WireException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The operator's rules for new topics and configs, beyond what is valid. */
public interface Policies {
  /** Everything valid is allowed. */
  Policies NONE = (account, checks) -> CompletableFuture.completedFuture(Map.of());

  /**
   * Checks the changes of one request. Does not block, and responds within a limited time.
   *
   * @param account whose turn the request waits for
   * @return the refusal of each change; empty if it is allowed. Never fails
   */
  CompletionStage<Map<PolicyCheck, Optional<WireException>>> evaluate(
      String account, List<PolicyCheck> checks);
}
