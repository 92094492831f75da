package dev.ritsem.akkainternal;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.PoisonPill;
import akka.cluster.sharding.ShardCoordinator$Internal$Register;

/** Messages to the coordinators of Akka Cluster Sharding. */
public final class ShardingInternals {
  private ShardingInternals() {}

  /** Registers a region in its name. Registering twice changes nothing. */
  public static void register(ActorRef region, ActorRef coordinator) {
    coordinator.tell(new ShardCoordinator$Internal$Register(region), region);
  }

  /** Stops this node's coordinators, without waiting for a majority to store their state. */
  public static void stopCoordinators(ActorSystem system) {
    system
        .actorSelection("/system/sharding/*Coordinator/singleton")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
  }
}
