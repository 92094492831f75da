import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.TimeWindows;

/**
 * A Kafka Streams application with one of three topologies, which reads the topic APPLICATION-in
 * and writes APPLICATION-out. Compiled at run time against the jars of kafka-streams-4.3.1.xml.
 * Prints its states, and why it fails. Ends with its standard input.
 *
 * <p>java -cp JARS StreamsApplication.java BOOTSTRAP STATE_DIRECTORY APPLICATION TOPOLOGY
 * [KEY=VALUE…]
 */
final class StreamsApplication {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(60);
  private static final int OPTIONS_FROM = 4;

  private StreamsApplication() {}

  public static void main(String[] args) throws IOException {
    StreamsBuilder builder = new StreamsBuilder();
    KStream<String, String> in = builder.stream(args[2] + "-in");
    process(in, args[3]).to(args[2] + "-out");
    try (KafkaStreams streams = new KafkaStreams(builder.build(), config(args))) {
      streams.setUncaughtExceptionHandler(failure -> {
        System.out.println("failed: " + rootCause(failure));
        return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
      });
      streams.setStateListener((now, before) -> System.out.println(now));
      streams.start();
      System.in.readAllBytes();
      if (!streams.close(CLOSE_LIMIT)) {
        throw new IllegalStateException("does not close");
      }
    }
  }

  private static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }

  private static KStream<String, String> process(KStream<String, String> in, String topology) {
    return switch (topology) {
      case "copy" -> in;
      case "count" -> // by value, through a repartition topic
          in.groupBy((key, value) -> value).count().toStream().mapValues(String::valueOf);
      case "windows" ->
          in.groupByKey()
              .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofHours(1)))
              .count()
              .toStream()
              .map((window, count) -> KeyValue.pair(window.key(), String.valueOf(count)));
      default -> throw new IllegalArgumentException("no topology " + topology);
    };
  }

  private static Properties config(String[] args) {
    Properties config = new Properties();
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
    config.put(StreamsConfig.STATE_DIR_CONFIG, args[1]);
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, args[2]);
    config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
    config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.String().getClass());
    config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.String().getClass());
    config.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 100);
    config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    config.put("auto.offset.reset", "earliest");
    for (String option : Arrays.asList(args).subList(OPTIONS_FROM, args.length)) {
      String[] parts = option.split("=", 2);
      config.put(parts[0], parts[1]);
    }
    return config;
  }
}
