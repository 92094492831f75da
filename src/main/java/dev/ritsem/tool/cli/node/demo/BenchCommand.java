package dev.ritsem.tool.cli.node.demo;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import ch.qos.logback.classic.Level;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerMessage;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.BootstrapCheck;
import dev.ritsem.tool.cli.connection.ChosenBootstrapServers;
import dev.ritsem.tool.cli.connection.ToolActorSystem;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Latencies;
import dev.ritsem.tool.cli.output.LogOutput;
import dev.ritsem.tool.cli.output.OutputOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures one node through the streams API: first writing, then reading the same records. */
@Command(
    name = "bench",
    description = "Produce and consume records at full speed, and report throughput and latency.",
    footer = {
      "",
      "Without --bootstrap-server, the benchmark starts an embedded node on a free port with a",
      "temporary data directory.",
      "",
      "Other benchmarks, available only in a source checkout:",
      "  ritsem bench embedded              startup time of an embedded node",
      "  ritsem bench compare [ARGUMENTS]   compare Ritsem with Apache Kafka",
      "  ritsem bench streams [ARGUMENTS]   compare the streams API with Alpakka Kafka",
      "  ritsem bench state [ARGUMENTS]     compare stateful streams with Kafka Streams",
      "  ritsem bench journal [ARGUMENTS]   compare the journal with akka-persistence-jdbc",
      "  ritsem bench jmh [ARGUMENTS]       the microbenchmarks",
      "",
      "Examples:",
      "  ritsem bench --records 500000 --record-size 1024",
      "  ritsem bench --bootstrap-server localhost:9092 --acks 1 --compression-type lz4",
      "",
      "Exit codes: 0 all records were acknowledged and read; 1 some were not; 5 no broker responded."
    })
public final class BenchCommand extends RitsemCommand {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);
  private static final double MB = 1024 * 1024;
  private static final long LATENCY_MAX_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int LATENCY_DIGITS = 3;

  private static final long PAYLOAD_SEED = 20_261_120L;
  private static final int PAYLOADS = 256;

  @Mixin private OutputOption output = new OutputOption();

  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "Measure this cluster instead of an embedded node.")
  private @Nullable String servers;

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description =
          "The topic to use. Choose a new one, because all its records are read (default: demo).")
  private String topic = DemoNode.TOPIC;

  @Option(
      names = "--records",
      paramLabel = "N",
      description = "Number of records (default: 500000).")
  private int records = 500_000;

  @Option(
      names = "--record-size",
      paramLabel = "BYTES",
      description = "Size of a value in bytes (default: 1024).")
  private int recordBytes = 1024;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Number of partitions on the embedded node (default: 6).")
  private int partitions = 6;

  @Option(
      names = "--acks",
      paramLabel = "all|1",
      description = "Required acknowledgements: 1 or all (default: all).")
  private String acks = "all";

  @Option(
      names = "--compression-type",
      paramLabel = "none|gzip|snappy|lz4|zstd",
      description = "Compression codec (default: none).")
  private String compression = "none";

  /** The result of one direction. */
  private record Pass(long records, long nanos, Histogram latency) {}

  @Override
  public Integer call() throws Exception {
    if (records < 1 || recordBytes < 0 || recordBytes > DemoNode.CHUNK_BYTES_MAX) {
      throw new ToolException(
          ExitCode.USAGE,
          "--records must be at least 1, and --record-size at most " + DemoNode.CHUNK_BYTES_MAX);
    }
    LogOutput.toConsole(Level.WARN);
    String named = servers;
    if (named != null) {
      var _ =
          BootstrapCheck.run(
              new ChosenBootstrapServers(named, ""),
              SecurityProtocol.PLAINTEXT,
              CONNECT_LIMIT,
              err());
      return run(named);
    }
    try (DemoNode node = DemoNode.start(null, partitions)) {
      return run(node.bootstrap());
    }
  }

  private int run(String bootstrap) throws InterruptedException, ExecutionException {
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "bench", ToolActorSystem.config());
    try {
      Pass written = write(system, bootstrap);
      tell("written", written);
      Pass read = read(system, bootstrap);
      tell("read", read);
      if (!output.isTable()) {
        writeJson(written, read);
      }
      return read.records() == records ? ExitCode.OK : ExitCode.FAILED;
    } finally {
      ToolActorSystem.stop(system);
    }
  }

  private Pass write(ActorSystem<Void> system, String bootstrap)
      throws InterruptedException, ExecutionException {
    byte[][] payloads = payloads();
    Histogram latency = new Histogram(LATENCY_MAX_NANOS, LATENCY_DIGITS);
    ProducerSettings<byte[], byte[]> settings =
        ProducerSettings.create(new ByteArraySerializer(), new ByteArraySerializer())
            .withBootstrapServers(bootstrap)
            .withAcks(acks)
            .withCompressionType(compression);
    long start = System.nanoTime();
    Source.range(1, records)
        .map(number ->
            ProducerMessage.of(
                new ProducerRecord<byte[], byte[]>(topic, payloads[number % PAYLOADS]),
                System.nanoTime()))
        .via(Producer.flow(settings))
        .toMat(
            Sink.foreach(result ->
                latency.recordValue(
                    Math.min(System.nanoTime() - result.passThrough(), LATENCY_MAX_NANOS))),
            Keep.right())
        .run(system)
        .toCompletableFuture()
        .get();
    return new Pass(latency.getTotalCount(), System.nanoTime() - start, latency);
  }

  private Pass read(ActorSystem<Void> system, String bootstrap)
      throws InterruptedException, ExecutionException {
    ConsumerSettings<byte[], byte[]> settings =
        ConsumerSettings.create(new ByteArrayDeserializer(), new ByteArrayDeserializer())
            .withBootstrapServers(bootstrap);
    long start = System.nanoTime();
    long count =
        Consumer.plainSource(
                settings,
                Subscriptions.topics(topic)
                    .startingAt(StartAt.earliest())
                    .stoppingAt(StopAt.endAsOfNow()))
            .runWith(Sink.fold(0L, (seen, record) -> seen + 1), system)
            .toCompletableFuture()
            .get();
    return new Pass(
        count, System.nanoTime() - start, new Histogram(LATENCY_MAX_NANOS, LATENCY_DIGITS));
  }

  private void tell(String what, Pass pass) {
    if (!output.isTable()) {
      return;
    }
    out()
        .printf(
            Locale.ROOT,
            "%-8s %,d records in %.2f s: %,.0f records/s, %.1f MB/s%s%n",
            what,
            pass.records(),
            pass.nanos() / 1e9,
            rate(pass),
            rate(pass) * recordBytes / MB,
            pass.latency().getTotalCount() == 0
                ? ""
                : "; ack latency " + Latencies.line(pass.latency()));
    out().flush();
  }

  private void writeJson(Pass written, Pass read) {
    output.print(
        new JsonObject()
            .with("records", records)
            .with("recordBytes", recordBytes)
            .with("writtenPerSecond", Math.round(rate(written)))
            .with("ackP50Micros", written.latency().getValueAtPercentile(50) / 1000)
            .with("ackP99Micros", written.latency().getValueAtPercentile(99) / 1000)
            .with("read", read.records())
            .with("readPerSecond", Math.round(rate(read))));
  }

  private static double rate(Pass pass) {
    return pass.records() / (Math.max(1, pass.nanos()) / 1e9);
  }

  // Half random, half text-like, so that compression has something to do and is not flattered.
  private byte[][] payloads() {
    Random random = new Random(PAYLOAD_SEED);
    byte[][] payloads = new byte[PAYLOADS][recordBytes];
    for (byte[] payload : payloads) {
      for (int i = 0; i < payload.length; i++) {
        payload[i] = (byte) (i % 2 == 0 ? random.nextInt() : 'a' + i % 16);
      }
    }
    return payloads;
  }
}
