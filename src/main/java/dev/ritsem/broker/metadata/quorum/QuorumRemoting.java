package dev.ritsem.broker.metadata.quorum;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;

/** The transport of messages to the voters and writers of other nodes. Messages may be lost. */
@FunctionalInterface
public interface QuorumRemoting {

  /** Akka's remoting. */
  QuorumRemoting AKKA =
      (system, to, path, message) ->
          Adapter.toClassic(system)
              .actorSelection(
                  "akka://%s@%s:%s%s"
                      .formatted(system.name(), AkkaHosts.escape(to.host()), to.port(), path))
              .tell(message, akka.actor.ActorRef.noSender());

  /**
   * Sends a message; must not block.
   *
   * @param path of the receiving actor in its node's actor system
   */
  void send(ActorSystem<?> system, Voter to, String path, QuorumMessage message);
}
