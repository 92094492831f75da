package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import java.time.Duration;

/** Requests the status of the metadata quorum from the controller's node. */
public record DescribeQuorum() implements ControllerRequest<QuorumStatus> {
  /**
   * Short, with retries: a controller that has just ended does not respond, and the next one does.
   */
  @Override
  public Duration timeout() {
    return SHORT_TIMEOUT;
  }

  @Override
  public int retries() {
    return 1;
  }
}
