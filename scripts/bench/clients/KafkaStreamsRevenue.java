import dev.ritsem.bench.Revenue;
import java.io.IOException;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/**
 * The Kafka Streams application for {@code scripts/bench/state}: {@code ID STORE DIRECTORY
 * COMMIT_MS REPARTITION}. Runs until its standard input ends.
 */
final class KafkaStreamsRevenue {
  public static void main(String[] arguments) throws IOException {
    Properties settings = new Properties();
    settings.put("application.id", arguments[0]);
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    settings.put("state.dir", arguments[2]);
    settings.put("commit.interval.ms", arguments[3]);
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("group.protocol", "streams");
    settings.put("statestore.cache.max.bytes", 128 << 20);
    settings.put("producer.batch.size", 256 << 10);
    // Otherwise the results of the last window would wait for further input.
    settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
    if (arguments[1].equals("heap")) {
      settings.put(
          "dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
    }
    try (KafkaStreams streams =
        new KafkaStreams(
            define(
                arguments[0], Boolean.parseBoolean(arguments[4]), Boolean.getBoolean("suppress")),
            settings)) {
      streams.setUncaughtExceptionHandler(failure -> {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
        return null;
      });
      streams.start();
      System.in.readAllBytes();
    }
  }

  /**
   * Final results come either from a suppression buffer behind the record cache, or from the window
   * store.
   */
  private static Topology define(String id, boolean repartitions, boolean suppresses) {
    StreamsBuilder builder = new StreamsBuilder();
    var orders = builder.stream(id + "-in", Consumed.with(Serdes.String(), Revenue.ORDERS));
    KTable<Windowed<String>, Revenue.Total> totals =
        (repartitions
                ? orders.repartition(Repartitioned.with(Serdes.String(), Revenue.ORDERS))
                : orders)
            .groupByKey()
            .windowedBy(TimeWindows.ofSizeWithNoGrace(Revenue.WINDOW))
            .emitStrategy(suppresses ? EmitStrategy.onWindowUpdate() : EmitStrategy.onWindowClose())
            .aggregate(
                () -> Revenue.NONE,
                (key, order, total) -> total.plus(order),
                Materialized.with(Serdes.String(), Revenue.TOTALS));
    if (suppresses) {
      totals = totals.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
    }
    totals
        .toStream((window, total) -> window.key())
        .to(id + "-out", Produced.with(Serdes.String(), Revenue.TOTALS));
    return builder.build();
  }
}
