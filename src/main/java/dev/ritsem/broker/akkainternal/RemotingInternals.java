package dev.ritsem.broker.akkainternal;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.ActorSystem;

/**
 * The actors that encrypt the connections of Akka's remoting. Stopping one closes its connection.
 */
public final class RemotingInternals {
  private RemotingInternals() {}

  /** All of them. */
  public static ActorSelection tlsConnections(ActorSystem system) {
    return system.actorSelection("/system/Materializers/*/TLS-*");
  }

  /** The actor whose constructor runs on this thread. Akka asks for an SSLEngine from there. */
  public static ActorRef actorUnderConstruction() {
    // Akka has marked the actor as begun by a null above it.
    return ActorCell.contextStack().get().apply(1).self();
  }
}
