package dev.ritsem.examples.cart;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityRef;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** One server of the shop. The servers form an Akka cluster, and each can reach every cart. */
final class Shop implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final ActorSystem<Void> system;

  Shop(String bootstrapServers) {
    var config =
        ConfigFactory.parseMap(Map.of("ritsem.client.bootstrap.servers", bootstrapServers))
            .withFallback(ConfigFactory.parseResources("shopping-cart.conf"));
    system = ActorSystem.create(Behaviors.empty(), "shop", ConfigFactory.load(config));
  }

  /** Joins the seed's cluster, and takes on a share of the carts and of the projection. */
  void join(Shop seed) {
    Cluster.get(system).manager().tell(Join.create(seed.system.address()));
    ClusterSharding.get(system).init(Entity.of(Cart.TYPE, cart -> new Cart(cart.getEntityId())));
    Sales.start(system);
  }

  CompletionStage<Cart.Contents> add(String customer, String item, int quantity) {
    return cartOf(customer).askWithStatus(reply -> new Cart.Add(item, quantity, reply), TIMEOUT);
  }

  CompletionStage<Done> checkOut(String customer) {
    return cartOf(customer).askWithStatus(Cart.CheckOut::new, TIMEOUT);
  }

  private EntityRef<Cart.Command> cartOf(String customer) {
    return ClusterSharding.get(system).entityRefFor(Cart.TYPE, customer);
  }

  /** Leaves the cluster. The remaining servers take over. */
  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
