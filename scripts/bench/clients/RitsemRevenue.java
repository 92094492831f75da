import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import ch.qos.logback.classic.Level;
import dev.ritsem.bench.Revenue;
import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.TimeWindows;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import dev.ritsem.tool.cli.output.LogOutput;
import java.io.IOException;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Ritsem's application for {@code scripts/bench/state}: {@code ID STORE DIRECTORY COMMIT_MS
 * REPARTITION}. Runs until its standard input ends.
 */
final class RitsemRevenue {
  public static void main(String[] arguments) throws IOException {
    LogOutput.toConsole(Level.WARN);
    String id = arguments[0];
    StateSettings settings =
        StateSettings.create(id)
            .withBootstrapServers(System.getenv("BOOTSTRAP"))
            .withProperty("state.dir", arguments[1].equals("heap") ? "" : arguments[2])
            .withProperty("commit.interval.ms", String.valueOf(Integer.parseInt(arguments[3])))
            // As in Kafka Streams, only records close windows.
            .withProperty("idle.timeout.ms", String.valueOf(Duration.ofDays(1).toMillis()));
    StatefulApplication instance =
        StatefulApplication.start(
            settings,
            app -> define(app, id, Boolean.parseBoolean(arguments[4])),
            ActorSystem.create("revenue"));
    instance
        .completion()
        .exceptionally(failure -> {
          failure.printStackTrace();
          Runtime.getRuntime().halt(1);
          return null;
        });
    System.in.readAllBytes();
    instance.shutdown().toCompletableFuture().join();
    System.exit(0);
  }

  private static void define(Topology app, String id, boolean repartitions) {
    var orders = app.source(new Topic<>(id + "-in", Serdes.String(), Revenue.ORDERS));
    if (repartitions) {
      orders = orders.via(app.repartition("orders", Serdes.String(), Revenue.ORDERS));
    }
    app.add(
        orders
            .via(
                app.aggregateWindows(
                    TimeWindows.tumbling(Revenue.WINDOW, Duration.ZERO),
                    Aggregation.of(
                        new State<>("totals", Serdes.String(), Revenue.TOTALS),
                        () -> Revenue.NONE,
                        Revenue.Total::plus),
                    Sink.ignore()))
            .map(record -> record.withValue(record.value().result()))
            .to(app.sink(new Topic<>(id + "-out", Serdes.String(), Revenue.TOTALS))));
  }
}
