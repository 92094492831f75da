package dev.ritsem.tool.cli.node.demo;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerMessage;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.tool.cli.connection.ToolActorSystem;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Streams the files in, and at the same time out again. */
final class DemoRun {
  private static final long LATENCY_MAX_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int LATENCY_DIGITS = 3;

  /** Enough to keep every partition busy; more would only let records wait before they are sent. */
  private static final long WRITER_BUFFER_BYTES = 1L << 20;

  private final DemoNode node;
  private final FileChunks chunks;

  DemoRun(DemoNode node, FileChunks chunks) {
    this.node = node;
    this.chunks = chunks;
  }

  /**
   * The result of a demonstration.
   *
   * @param records chunks and ends of files, as consumed
   * @param bytes of the files, as consumed
   * @param writeNanos from the first record to the last acknowledgement
   * @param readNanos from the first record sent to the last one consumed
   * @param ackLatency from the sink to the acknowledgement, in ns
   * @param readLatency from the sink to the consumer, in ns
   * @param faults differences; empty if all files are equal
   */
  record Result(
      long records,
      long bytes,
      long writeNanos,
      long readNanos,
      Histogram ackLatency,
      Histogram readLatency,
      List<String> faults) {}

  Result stream() throws InterruptedException, ExecutionException, TimeoutException {
    Histogram ackLatency = new Histogram(LATENCY_MAX_NANOS, LATENCY_DIGITS);
    Histogram readLatency = new Histogram(LATENCY_MAX_NANOS, LATENCY_DIGITS);
    FileReassembly reassembly = new FileReassembly(readLatency);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "demo", ToolActorSystem.config());
    try {
      long start = System.nanoTime();
      CompletionStage<Long> written = write(system, ackLatency);
      CompletionStage<Long> read = read(system, reassembly);
      long writtenAt = written.toCompletableFuture().get();
      long readAt = read.toCompletableFuture().get();
      return new Result(
          reassembly.records(),
          reassembly.bytes(),
          writtenAt - start,
          readAt - start,
          ackLatency,
          readLatency,
          reassembly.faults(chunks.digests()));
    } finally {
      ToolActorSystem.stop(system);
    }
  }

  /** Completes with the time of the last acknowledgement. */
  private CompletionStage<Long> write(ActorSystem<Void> system, Histogram latency) {
    ProducerSettings<byte[], byte[]> settings =
        ProducerSettings.create(new ByteArraySerializer(), new ByteArraySerializer())
            .withBootstrapServers(node.bootstrap())
            .withBufferMemory(WRITER_BUFFER_BYTES)
            .withClientId("demo-writer");
    return chunks
        .source()
        .map(chunk -> ProducerMessage.of(chunk.toRecord(DemoNode.TOPIC), chunk.sentNanos()))
        .via(Producer.flow(settings))
        .toMat(
            Sink.foreach(
                result -> latency.recordValue(bounded(System.nanoTime() - result.passThrough()))),
            Keep.right())
        .run(system)
        .thenApply(done -> System.nanoTime());
  }

  /** Completes with the time at which the last file was whole again. */
  private CompletionStage<Long> read(ActorSystem<Void> system, FileReassembly reassembly) {
    ConsumerSettings<byte[], byte[]> settings =
        ConsumerSettings.create(new ByteArrayDeserializer(), new ByteArrayDeserializer())
            .withBootstrapServers(node.bootstrap())
            .withClientId("demo-reader");
    return Consumer.plainSource(
            settings, Subscriptions.topics(DemoNode.TOPIC).startingAt(StartAt.earliest()))
        .map(record -> {
          reassembly.accept(ChunkRecord.of(record), System.nanoTime());
          return reassembly.completed();
        })
        .takeWhile(completed -> completed < chunks.count(), true)
        .runWith(Sink.ignore(), system)
        .thenApply(done -> System.nanoTime());
  }

  private static long bounded(long nanos) {
    return Math.min(Math.max(0, nanos), LATENCY_MAX_NANOS);
  }
}
