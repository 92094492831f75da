package dev.ritsem.broker.akkainternal;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.PoisonPill;

/** Messages to the coordinators of Akka Cluster Sharding. */
public final class ShardingInternals {
  private ShardingInternals() {}

  /** Stops this node's coordinators, without waiting for their updates and hand-offs. */
  public static void stopCoordinators(ActorSystem system) {
    system
        .actorSelection("/system/sharding/*Coordinator/singleton")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
  }
}
