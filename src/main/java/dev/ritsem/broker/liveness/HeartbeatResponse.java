package dev.ritsem.broker.liveness;

import dev.ritsem.base.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * A voter's response to a heartbeat.
 *
 * @param number of the heartbeat
 * @param voter the state of the voter, which renews the broker's lease
 * @param controller the controller's response, if the controller runs on the voter's node; null
 *     otherwise, and while it has not decided
 */
public record HeartbeatResponse(
    long number, VoterStatus voter, @Nullable FromController controller) {
  /**
   * The controller's part.
   *
   * @param error NONE, or why the heartbeat was rejected; then the flags have no meaning
   * @param message explains the error
   * @param fenced whether the broker is fenced
   * @param shouldShutDown whether a broker in controlled shutdown can stop
   * @param imageVersion the committed version
   * @param token for the next heartbeat
   */
  public record FromController(
      ErrorCode error,
      @Nullable String message,
      boolean fenced,
      boolean shouldShutDown,
      long imageVersion,
      HeartbeatReplyToken token) {}
}
