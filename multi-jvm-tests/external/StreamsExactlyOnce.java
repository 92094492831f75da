import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.KTable;

/**
 * Counts the words of the topic sentences into the topic counts, and joins the topic orders with
 * the table customers into the topic enriched, exactly once. Compiled at run time against the jars
 * of kafka-streams-4.3.1.xml. Says "running" when it does, and ends with its standard input.
 *
 * <p>java -cp JARS StreamsExactlyOnce.java BOOTSTRAP STATE_DIRECTORY GROUP_PROTOCOL REPLICAS
 * [PROPERTIES_FILE]
 */
final class StreamsExactlyOnce {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(60);

  private StreamsExactlyOnce() {}

  public static void main(String[] args) throws Exception {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("sentences")
        .flatMapValues(sentence -> Arrays.asList(sentence.split(" ")))
        .groupBy((key, word) -> word)
        .count()
        .toStream()
        .mapValues(count -> Long.toString(count))
        .to("counts");
    KTable<String, String> customers = builder.table("customers");
    builder.<String, String>stream("orders")
        .join(customers, (order, customer) -> order + "=" + customer)
        .to("enriched");
    Properties config = config(args);
    if (args.length > 4) {
      try (Reader more = Files.newBufferedReader(Path.of(args[4]))) {
        config.load(more);
      }
    }
    try (KafkaStreams streams = new KafkaStreams(builder.build(), config)) {
      streams.setUncaughtExceptionHandler(failure -> {
        System.out.println("a thread is replaced after " + failure);
        return StreamThreadExceptionResponse.REPLACE_THREAD;
      });
      streams.setStateListener((now, before) -> {
        if (now == KafkaStreams.State.RUNNING) {
          System.out.println("running");
        }
      });
      streams.start();
      System.in.readAllBytes();
      if (!streams.close(CLOSE_LIMIT)) {
        throw new IllegalStateException("does not close");
      }
    }
  }

  private static Properties config(String[] args) {
    String protocol = args[2];
    Properties config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "streams");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
    config.put(StreamsConfig.STATE_DIR_CONFIG, args[1]);
    config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.String().getClass());
    config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.String().getClass());
    config.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, Integer.parseInt(args[3]));
    config.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, 2);
    config.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 100);
    // Every step of a count is written, and a stream waits for the table that it is joined with.
    config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    config.put(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG, 1_000);
    config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, protocol);
    if (protocol.equals("classic")) { // otherwise the broker decides
      config.put(StreamsConfig.consumerPrefix(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG), 6_000);
      config.put(StreamsConfig.consumerPrefix(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG), 500);
    }
    config.put(StreamsConfig.consumerPrefix(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG), "earliest");
    config.put("reconnect.backoff.max.ms", 200);
    return config;
  }
}
