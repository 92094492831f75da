package dev.ritsem.examples.cart;

import akka.projection.jdbc.javadsl.JdbcProjection;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.testkit.RitsemCluster;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Anna and Ben go shopping, and the server that holds their carts stops halfway through. */
public final class ShoppingCart {
  private ShoppingCart() {}

  public static void main(String[] arguments) throws Exception {
    try (RitsemCluster ritsem = RitsemCluster.start();
        Database database = Database.connect();
        Shop first = new Shop(ritsem.bootstrapServers());
        Shop second = new Shop(ritsem.bootstrapServers())) {
      database.createSalesTable();
      get(JdbcProjection.createTablesIfNotExists(Database::connect, first.system));

      System.out.println("The shop opens with one server.");
      first.join(first);
      add(first, "Anna", "tea", 2);
      add(first, "Ben", "tea", 1);
      checkOut(first, "Ben");
      printSalesOnceSold("tea", database, first);

      System.out.println("A second server joins, and reaches the same carts.");
      second.join(first);
      add(second, "Anna", "scones", 4);

      System.out.println("The first server stops. Anna's cart recovers from its events.");
      first.close();
      add(second, "Anna", "jam", 1);
      checkOut(second, "Anna");
      printSalesOnceSold("jam", database, second);

      System.out.println("The events are ordinary records in the topic akka-journal:");
      printEvents(ritsem, 6);
    }
  }

  private static void add(Shop shop, String customer, String item, int quantity) throws Exception {
    Cart.Contents cart = get(shop.add(customer, item, quantity));
    System.out.printf("  %s adds %s: %s%n", customer, item, cart.items());
  }

  private static void checkOut(Shop shop, String customer) throws Exception {
    get(shop.checkOut(customer));
    System.out.printf("  %s checks out%n", customer);
  }

  /** A projection trails the carts, so this polls its table until the item appears. */
  private static void printSalesOnceSold(String item, Database database, Shop shop)
      throws Exception {
    var sales =
        Source.tick(Duration.ZERO, Duration.ofMillis(100), database)
            .map(Database::salesByItem)
            .filter(sold -> sold.containsKey(item))
            .runWith(Sink.head(), shop.system);
    System.out.println("  Sold so far: " + get(sales));
  }

  private static void printEvents(RitsemCluster ritsem, int count) throws Exception {
    var settings = ritsem.consumerSettings(new StringDeserializer(), new StringDeserializer());
    get(
        Consumer.plainSource(settings, Subscriptions.topics("akka-journal"))
            .take(count)
            .map(event -> "  %-9s %s".formatted(event.key(), event.value()))
            .runForeach(System.out::println, ritsem.system()));
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(2, TimeUnit.MINUTES);
  }
}
