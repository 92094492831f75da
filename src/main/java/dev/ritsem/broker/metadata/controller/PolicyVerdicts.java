package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.PolicyCheck.ConfigCheck;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The verdicts of the {@link Policies} about one request. Policies may be slow, so a decision never
 * waits for them: it collects the missing verdicts and is made again when they are known.
 */
public final class PolicyVerdicts {
  /** For a request without policies. */
  public static final PolicyVerdicts ALLOWED = new PolicyVerdicts(Policies.NONE, Map.of(), 0);

  /** How often a decision is made again because other requests have changed the same configs. */
  private static final int ROUNDS_MAX = 10;

  private final Policies policies;
  private final Map<PolicyCheck, Optional<WireException>> known;
  private final int round;
  private final Set<PolicyCheck> missing = new LinkedHashSet<>();

  private PolicyVerdicts(
      Policies policies, Map<PolicyCheck, Optional<WireException>> known, int round) {
    this.policies = policies;
    this.known = known;
    this.round = round;
  }

  @SuppressWarnings("ReferenceEquality")
  static PolicyVerdicts of(Policies policies) {
    return policies == Policies.NONE ? ALLOWED : new PolicyVerdicts(policies, Map.of(), 0);
  }

  /**
   * Checks the changes of one resource. Called before the decision changes anything, also quotas.
   *
   * @throws WireException if a policy refuses one, or has not checked all of them yet
   */
  @SuppressWarnings("ReferenceEquality")
  public void require(List<PolicyCheck> checks) {
    if (policies == Policies.NONE) {
      return;
    }
    for (PolicyCheck check : checks) {
      Optional<WireException> refusal = known.get(check);
      if (refusal == null) {
        missing.add(check);
      } else if (refusal.isPresent()) {
        throw refusal.get();
      }
    }
    if (!missing.isEmpty()) {
      // Clients see this only after the last round.
      throw new WireException(
          ErrorCode.REQUEST_TIMED_OUT, "The configs were modified concurrently; try again.");
    }
  }

  /**
   * Checks new configs of a resource, as {@link #require} does.
   *
   * @param named the configs that the request names
   */
  public void requireConfigs(
      PolicyCheck.Resource resource,
      String name,
      Collection<String> named,
      Map<String, String> before,
      Map<String, String> after) {
    require(List.of(ConfigCheck.of(resource, name, named, before, after)));
  }

  /** Whether the decision is valid; otherwise it is made again with {@link #completed}. */
  boolean isComplete() {
    return missing.isEmpty() || round == ROUNDS_MAX;
  }

  CompletionStage<PolicyVerdicts> completed(String account) {
    return policies
        .evaluate(account, List.copyOf(missing))
        .thenApply(verdicts -> {
          Map<PolicyCheck, Optional<WireException>> all = new HashMap<>(known);
          all.putAll(verdicts);
          return new PolicyVerdicts(policies, all, round + 1);
        });
  }
}
