import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Aggregator;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.KeyValueMapper;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.ValueJoiner;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.SessionStore;

/**
 * Runs the scenarios of KafkaStreamsDifferenceIT, from the JSON file in the first argument, and
 * prints their results as JSON. Compiled at run time against the jars of kafka-streams-4.4.0.xml.
 */
public final class StreamsOperators {
  private static final Aggregator<String, String, String> APPEND =
      (key, value, all) -> all + "+" + value;
  private static final ValueJoiner<String, String, String> PAIR =
      (left, right) -> left + "&" + right;
  private static final KeyValueMapper<String, String, String> NEW_KEY =
      (key, value) -> key.equals("a") ? "b" : "a";

  record Input(String topic, String key, String value, long timeMs) {}

  record Scenario(
      String kind,
      int sizeMs,
      int advanceMs,
      int graceMs,
      int extraRetentionMs,
      List<Input> inputs) {}

  private final StreamsBuilder builder = new StreamsBuilder();
  private final List<String> results = new ArrayList<>();

  /** The last update of each window, which is its final result. */
  private final Map<String, String> windows = new LinkedHashMap<>();

  public static void main(String[] arguments) throws IOException {
    ObjectMapper json = new ObjectMapper();
    File file = new File(arguments[0]);
    List<List<String>> all = new ArrayList<>();
    for (Scenario scenario : json.readValue(file, Scenario[].class)) {
      all.add(new StreamsOperators().run(scenario, file.getParent()));
    }
    System.out.println(json.writeValueAsString(all));
  }

  private List<String> run(Scenario scenario, String directory) {
    Properties settings = new Properties();
    settings.put("state.dir", directory);
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put(
        "dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
    settings.put("statestore.cache.max.bytes", 0);
    // Otherwise the wall clock decides when a join looks for records without a partner.
    settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
    define(scenario);
    try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), settings)) {
      for (Input input : scenario.inputs()) {
        driver
            .createInputTopic(input.topic(), new StringSerializer(), new StringSerializer())
            .pipeInput(input.key(), input.value(), input.timeMs());
      }
    }
    results.addAll(windows.values());
    return results;
  }

  private void define(Scenario scenario) {
    Duration size = Duration.ofMillis(scenario.sizeMs());
    Duration grace = Duration.ofMillis(scenario.graceMs());
    JoinWindows join = JoinWindows.ofTimeDifferenceAndGrace(size, grace);
    KStream<String, String> left = builder.stream("left");
    switch (scenario.kind()) {
      case "REKEYED_AGGREGATE" ->
          collect(left.groupBy(NEW_KEY).aggregate(() -> "", APPEND).toStream());
      case "TUMBLING", "HOPPING" ->
          collect(
              left.groupByKey()
                  .windowedBy(
                      TimeWindows.ofSizeAndGrace(size, grace)
                          .advanceBy(Duration.ofMillis(scenario.advanceMs())))
                  .aggregate(() -> "", APPEND));
      case "SESSION" ->
          collect(
              left.groupByKey()
                  .windowedBy(SessionWindows.ofInactivityGapAndGrace(size, grace))
                  .aggregate(
                      () -> "",
                      APPEND,
                      (key, earlier, later) -> earlier + later,
                      Materialized.<String, String, SessionStore<Bytes, byte[]>>as("sessions")
                          .withRetention(
                              size.plus(grace).plusMillis(scenario.extraRetentionMs()))));
      case "TABLE_INNER" -> collect(left.join(builder.<String, String>table("right"), PAIR));
      case "TABLE_LEFT" -> collect(left.leftJoin(builder.<String, String>table("right"), PAIR));
      case "GLOBAL_INNER" -> collect(left.join(builder.globalTable("right"), NEW_KEY, PAIR));
      case "GLOBAL_LEFT" -> collect(left.leftJoin(builder.globalTable("right"), NEW_KEY, PAIR));
      case "STREAM_INNER" -> collect(left.join(builder.stream("right"), PAIR, join));
      case "STREAM_LEFT" -> collect(left.leftJoin(builder.stream("right"), PAIR, join));
      case "STREAM_OUTER" -> collect(left.outerJoin(builder.stream("right"), PAIR, join));
      default -> throw new IllegalArgumentException("Unknown kind " + scenario.kind());
    }
  }

  private void collect(KStream<String, String> stream) {
    stream.process(() ->
        (Processor<String, String, Void, Void>) record -> results.add(show(record.key(), record)));
  }

  private void collect(KTable<Windowed<String>, String> table) {
    table.toStream().process(() -> (Processor<Windowed<String>, String, Void, Void>) this::update);
  }

  private void update(Record<Windowed<String>, String> record) {
    Windowed<String> key = record.key();
    String window = key.key() + " " + key.window().start() + "-" + key.window().end();
    if (record.value() == null) {
      windows.remove(window);
    } else {
      windows.put(window, show(window, record));
    }
  }

  private static String show(String key, Record<?, String> record) {
    return key + " " + record.value() + " @" + record.timestamp();
  }
}
