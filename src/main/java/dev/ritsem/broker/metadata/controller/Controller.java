package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * The interface of the controller for all brokers. Thread-safe and non-blocking.
 *
 * <p>The subjects of the metadata define the requests, for example {@code
 * metadata.topic.TopicRequest}.
 */
public interface Controller {
  /** The default timeout of requests. */
  Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Sends a request. The stage completes after the changes are committed and in this node's image.
   * The response contains the errors of single items.
   *
   * @return the response; fails with a {@link dev.ritsem.base.WireException} if the whole request
   *     is rejected: REQUEST_TIMED_OUT without a response in time (the outcome is unknown),
   *     THROTTLING_QUOTA_EXCEEDED if too many requests are pending (nothing was changed)
   */
  <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout);

  /**
   * The same controller for the requests of a client, which the history of changes names.
   *
   * @param client as operators read it
   * @param account whose share of the pending requests, and whose turns, they use
   */
  default Controller onBehalfOf(String client, String account) {
    return this;
  }

  /** The same for a node's own reports, which no limit on clients applies to. */
  default Controller onBehalfOfNode(BrokerId node) {
    return this;
  }

  default <R> CompletionStage<R> ask(ControllerRequest<R> request) {
    return ask(request, request.timeout());
  }
}
