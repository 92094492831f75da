package dev.ritsem.broker.liveness;

/**
 * Identifies a response of the controller. The broker's next heartbeat contains it, so the
 * controller knows that the broker receives its responses.
 *
 * @param controller a random number of the controller that responded; another controller ignores
 *     the token
 * @param sentAt when it responded, by its clock, in nanoseconds
 */
public record HeartbeatReplyToken(long controller, long sentAt) {}
