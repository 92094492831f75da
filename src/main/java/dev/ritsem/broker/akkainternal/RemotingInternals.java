package dev.ritsem.broker.akkainternal;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import java.net.InetSocketAddress;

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

  /** Where remoting listens, also if the system has chosen the port. */
  public static InetSocketAddress boundAddress(ActorSystem system) {
    RemoteActorRefProvider provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) system).provider();
    Address bound = ((ArteryTransport) provider.transport()).bindAddress().address();
    return new InetSocketAddress(bound.host().get(), (Integer) bound.port().get());
  }
}
