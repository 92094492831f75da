package dev.ritsem.replication.hosting;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.Cluster;
import akka.cluster.sharding.ShardRegion;
import akka.cluster.sharding.ShardRegion.CurrentRegions;
import dev.ritsem.akkainternal.ShardingInternals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this node's region at the coordinator of the shards again, if that has forgotten it.
 * This happens if Akka reports the end of the node's earlier incarnation late: both have the same
 * address. The region does not learn it and would wait for its shard without end.
 *
 * <p>A classic actor, because it needs the sender of a response: the coordinator that has
 * acknowledged the region before. To register twice changes nothing.
 */
final class RegionRegistration extends AbstractActor {
  private static final Logger logger = LoggerFactory.getLogger(RegionRegistration.class);

  /** Check the registration now. */
  enum Check {
    MESSAGE
  }

  private final ActorRef region;

  private RegionRegistration(ActorRef region) {
    this.region = region;
  }

  static Props props(ActorRef region) {
    return Props.create(RegionRegistration.class, () -> new RegionRegistration(region));
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Check.class, check -> region.tell(ShardRegion.getCurrentRegionsInstance(), self()))
        .match(CurrentRegions.class, this::onCurrentRegions)
        .build();
  }

  private void onCurrentRegions(CurrentRegions known) {
    // A region that is not registered yet responds itself, and keeps trying.
    boolean registered = !sender().equals(region);
    if (registered && !known.getRegions().contains(Cluster.get(context().system()).selfAddress())) {
      logger.info("The coordinator of the shards has forgotten this node; registering it again");
      ShardingInternals.register(region, sender());
    }
  }
}
