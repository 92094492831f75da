package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.controller.ControllerMessage;

/**
 * A broker's notice that a majority of the voters has responded to a heartbeat, but the controller
 * has not. It travels over Akka remoting, which has another port than the heartbeats.
 */
public record HeartbeatUnanswered(BrokerId broker, long brokerEpoch) implements ControllerMessage {}
