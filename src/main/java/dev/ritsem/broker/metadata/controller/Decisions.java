package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.HashMap;
import java.util.Map;

/** The registry of decisions by request type. */
public final class Decisions {
  private final Map<Class<?>, PolicyDecision<?, ?>> byRequest = new HashMap<>();

  /**
   * The decision on one type of request.
   *
   * @param <Q> the request
   * @param <R> its response
   */
  @FunctionalInterface
  public interface Decision<Q, R> {
    /**
     * Returns the events and the response.
     *
     * @throws dev.ritsem.base.WireException if the whole request is rejected
     */
    ControllerResult<R> decide(ClusterImage image, Q request);
  }

  /**
   * A decision that the operator's policies may refuse.
   *
   * @param <Q> the request
   * @param <R> its response
   */
  @FunctionalInterface
  public interface PolicyDecision<Q, R> {
    /** As {@link Decision#decide}; asks the policies about each valid change. */
    ControllerResult<R> decide(ClusterImage image, Q request, PolicyVerdicts policies);
  }

  public <R, Q extends ControllerRequest<R>> void on(Class<Q> request, Decision<Q, R> decision) {
    on(request, (image, requested, policies) -> decision.decide(image, requested));
  }

  public <R, Q extends ControllerRequest<R>> void on(
      Class<Q> request, PolicyDecision<Q, R> decision) {
    if (byRequest.put(request, decision) != null) {
      throw new IllegalStateException("two decisions are registered for " + request);
    }
  }

  @SuppressWarnings("unchecked") // on() registers what fits
  <R> ControllerResult<R> decide(
      ClusterImage image, ControllerRequest<R> request, PolicyVerdicts policies) {
    PolicyDecision<ControllerRequest<R>, R> decision =
        (PolicyDecision<ControllerRequest<R>, R>) byRequest.get(request.getClass());
    if (decision == null) {
      throw new IllegalArgumentException("no decision is registered for " + request.getClass());
    }
    return decision.decide(image, request, policies);
  }
}
