package dev.ritsem.examples;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.pattern.Patterns;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.admin.OffsetQuery;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Follows a text file that grows, and writes each whole line to a topic, once: every record says in
 * a header up to which byte of the file it reaches, so a new start goes on behind the last record
 * that was stored. Lines are at most 64 KB long.
 */
public final class FileTail {
  private static final String POSITION = "position";
  private static final Duration LOOK_EVERY = Duration.ofMillis(100);
  private static final int READ_BYTES_MAX = 64 * 1024;

  private final ActorSystem<?> system;
  private final String servers;
  private final Path file;
  private final TopicPartition to;

  /** A line of the file, and where the next one begins. */
  private record Line(String text, long end) {}

  /**
   * @param topic with one partition, written by nobody else
   */
  public FileTail(ActorSystem<?> system, String servers, Path file, String topic) {
    this.system = system;
    this.servers = servers;
    this.file = file;
    this.to = new TopicPartition(topic, 0);
  }

  /** Begins to follow; the switch ends it, and the stage completes when all is stored. */
  public CompletionStage<Pair<UniqueKillSwitch, CompletionStage<Done>>> start() {
    return position().thenApply(this::follow);
  }

  private Pair<UniqueKillSwitch, CompletionStage<Done>> follow(long from) {
    return linesFrom(from)
        .map(this::recordOf)
        .viaMat(KillSwitches.single(), Keep.right())
        .toMat(
            Producer.sink(
                ProducerSettings.create(new StringSerializer(), new StringSerializer())
                    .withBootstrapServers(servers)),
            Keep.both())
        .run(system);
  }

  private ProducerRecord<String, String> recordOf(Line line) {
    ProducerRecord<String, String> record =
        new ProducerRecord<>(to.topic(), to.partition(), null, line.text());
    record.headers().add(POSITION, ByteBuffer.allocate(Long.BYTES).putLong(line.end()).array());
    return record;
  }

  private Source<Line, NotUsed> linesFrom(long from) {
    return Source.unfoldAsync(
            from,
            position -> Patterns.after(LOOK_EVERY, system.classicSystem(), () -> look(position)))
        .mapConcat(lines -> lines);
  }

  /** The whole lines that are there now, and where to look next. */
  private CompletionStage<Optional<Pair<Long, List<Line>>>> look(long position) {
    List<Line> lines = read(position);
    long next = lines.isEmpty() ? position : lines.get(lines.size() - 1).end();
    return CompletableFuture.completedFuture(Optional.of(Pair.create(next, lines)));
  }

  private List<Line> read(long position) {
    List<Line> lines = new ArrayList<>();
    if (!Files.exists(file)) {
      return lines;
    }
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes =
          new byte[(int) Math.max(0, Math.min(READ_BYTES_MAX, open.length() - position))];
      open.seek(position);
      open.readFully(bytes);
      int begin = 0;
      for (int i = 0; i < bytes.length; i++) {
        if (bytes[i] == '\n') {
          String text = new String(bytes, begin, i - begin, StandardCharsets.UTF_8);
          begin = i + 1;
          lines.add(new Line(text, position + begin));
        }
      }
      return lines;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where the line behind the last stored one begins. */
  private CompletionStage<Long> position() {
    Admin admin = Admin.create(AdminSettings.create(Map.of("bootstrap.servers", servers)), system);
    return admin
        .listOffsets(Map.of(to, OffsetQuery.latest()))
        .whenComplete((offsets, failure) -> admin.close())
        .thenCompose(offsets -> {
          long end = offsets.get(to).offset();
          return end == 0 ? CompletableFuture.completedFuture(0L) : positionOf(end - 1);
        });
  }

  private CompletionStage<Long> positionOf(long offset) {
    return Consumer.plainSource(
            ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                .withBootstrapServers(servers),
            Subscriptions.assignmentWithOffset(to, offset).stoppingAt(StopAt.endAsOfNow()))
        .map(record -> ByteBuffer.wrap(record.headers().lastHeader(POSITION).value()).getLong())
        .runWith(Sink.last(), system);
  }
}
