package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.TimeSlice;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.log.read.LogRead;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionRead;
import dev.ritsem.broker.server.delivery.DeadLetterTopics;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.CompressionLevels;
import dev.ritsem.wire.record.DecompressedBytes;
import dev.ritsem.wire.record.IntactBatches;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordHeader;
import dev.ritsem.wire.record.RecordIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the records that share groups have given up to their dead-letter topics, like Kafka's
 * ShareGroupDLQStateManager (KIP-1191). Thread-safe.
 */
public final class DeadLetterQueue {
  private static final Logger logger = LoggerFactory.getLogger(DeadLetterQueue.class);

  /** Bytes of copied records after which a batch is complete. */
  private static final long COPY_BYTES_MAX = 512 * 1024;

  /** After this time, no further records are read for a batch. */
  private static final long READING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /** The headers of a letter, without the name of the group. */
  private static final long LETTER_BYTES = 600;

  /** As read, in the batch, and in the request. */
  private static final int COPIES_IN_MEMORY = 3;

  private final DeadLetterTopics topics;
  private final ShareMetrics metrics;
  private final Clock clock;

  public DeadLetterQueue(DeadLetterTopics topics, ShareMetrics metrics, Clock clock) {
    this.topics = topics;
    this.metrics = metrics;
    this.clock = clock;
  }

  /**
   * Where the dead letters of a group go.
   *
   * @param topic empty if they are not kept
   * @param copiesRecords whether they have the key and value of the record
   */
  record Target(String topic, boolean copiesRecords) {}

  /**
   * What a dead letter has of its record.
   *
   * @param headers say why key and value are omitted; empty if they are not
   */
  private record Copy(
      @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
    static final Copy NONE = new Copy(null, null, List.of());
    static final Copy TOO_LARGE = omitted("too large");
    static final Copy DELETED = omitted("deleted");

    static Copy of(LogRecord record) {
      return new Copy(record.key(), record.value(), List.of());
    }

    private static Copy omitted(String reason) {
      return new Copy(
          null,
          null,
          List.of(
              new RecordHeader(
                  "ritsem.dead.letter.omitted",
                  ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8)))));
    }

    long bytes() {
      return BatchBuilder.sizeInBytesMax(key, value, headers);
    }

    boolean hasContent() {
      return key != null || value != null;
    }
  }

  /**
   * Writes dead letters. May block to read the records.
   *
   * @param payer the account for what they add to the topic
   * @param recordBytesMax a larger record is not copied
   * @param memory is told how many bytes the batch holds until the result
   * @return how many are done, from the first on. Fails if another attempt may succeed
   */
  CompletionStage<Integer> write(
      SharePartitionKey key,
      String payer,
      Target target,
      Partition source,
      List<GivenUpRecord> waiting,
      long recordBytesMax,
      LongConsumer memory) {
    // Each letter names the group, in up to three bytes for a character.
    long fitting = Math.max(1, COPY_BYTES_MAX / (3L * key.groupId().length() + 1));
    List<GivenUpRecord> letters = waiting.subList(0, (int) Math.min(waiting.size(), fitting));
    String topic = target.topic();
    String problem = topics.problem(topic);
    if (problem != null) {
      return drop(key, letters, problem);
    }
    if (!topics.exists(topic)) {
      return topics
          .create(topic)
          .thenCompose(error ->
              error == ErrorCode.NONE
                  ? CompletableFuture.completedFuture(0)
                  : drop(key, letters, "topic " + topic + " cannot be created: " + error));
    }
    Map<Long, Copy> copies =
        target.copiesRecords() ? copies(source, letters, recordBytesMax) : new HashMap<>();
    int count = target.copiesRecords() ? copies.size() : letters.size();
    if (count == 0) {
      return download(source, letters.get(0).offset());
    }
    memory.accept(COPIES_IN_MEMORY * batchBytes(key, letters.subList(0, count), copies));
    return send(key, payer, source.id().topicPartition(), topic, letters.subList(0, count), copies);
  }

  private static long batchBytes(
      SharePartitionKey key, List<GivenUpRecord> letters, Map<Long, Copy> copies) {
    long eachBytes = 3L * key.groupId().length() + LETTER_BYTES;
    return letters.stream()
        .mapToLong(letter -> eachBytes + copies.getOrDefault(letter.offset(), Copy.NONE).bytes())
        .sum();
  }

  /**
   * Completes with no letter done; fails if the record is still missing, so that the sender pauses.
   */
  private static CompletionStage<Integer> download(Partition source, long offset) {
    LogView log = source.view().leaderLog(PartitionRead.NO_EPOCH);
    return log.remote()
        .fetch(offset, 1, /* readCommitted= */ false)
        .thenApply(downloaded -> {
          LogRead read = log.read(offset, 1, true, log.logEndOffset());
          boolean isMissing = read.isEmpty();
          read.records().release();
          if (isMissing) {
            throw new WireException(
                ErrorCode.KAFKA_STORAGE_ERROR,
                "Remote storage did not return offset %s of %s".formatted(offset, source.id()));
          }
          return 0;
        });
  }

  private CompletionStage<Integer> drop(
      SharePartitionKey key, List<GivenUpRecord> letters, String problem) {
    logger.error(
        "{}: discarding {} records starting at offset {} without writing dead letters: {}",
        key,
        letters.size(),
        letters.get(0).offset(),
        problem);
    metrics.lostLetters(letters.size());
    return CompletableFuture.completedFuture(letters.size());
  }

  /**
   * The first records, as many as fit in a batch; deleted ones have an empty copy. Ends before one
   * that has to be downloaded from the remote storage, and when the reading has cost too much.
   */
  private Map<Long, Copy> copies(
      Partition source, List<GivenUpRecord> letters, long recordBytesMax) {
    LogView log = source.view().leaderLog(PartitionRead.NO_EPOCH);
    Map<Long, Copy> copies = new HashMap<>();
    Map<Long, Copy> read = new HashMap<>();
    NavigableSet<Long> wanted =
        letters.stream().map(GivenUpRecord::offset).collect(Collectors.toCollection(TreeSet::new));
    DecompressedBytes decompressed = new DecompressedBytes();
    TimeSlice time = new TimeSlice(clock, READING_NANOS_MAX);
    long bytes = 0;
    for (GivenUpRecord letter : letters) {
      if (!read.containsKey(letter.offset()) && letter.offset() >= log.logStartOffset()) {
        read =
            decompressed.areTooMany() || (!copies.isEmpty() && time.isOver())
                ? null
                : wantedAt(log, letter.offset(), wanted, recordBytesMax, decompressed);
        if (read == null) {
          break;
        }
      }
      Copy copy = read.getOrDefault(letter.offset(), Copy.DELETED);
      bytes += copy.bytes();
      if (bytes > COPY_BYTES_MAX && !copies.isEmpty()) {
        break;
      }
      copies.put(letter.offset(), copy);
    }
    return copies;
  }

  /** The first wanted records from an offset on, of one batch; null if it has to be downloaded. */
  private static @Nullable Map<Long, Copy> wantedAt(
      LogView log,
      long offset,
      NavigableSet<Long> wanted,
      long recordBytesMax,
      DecompressedBytes decompressed) {
    LogRead read = log.read(offset, 1, true, log.logEndOffset());
    if (read.isEmpty() && offset < log.localLogStartOffset()) {
      return null;
    }
    Map<Long, Copy> records = new HashMap<>();
    try {
      for (var batch : IntactBatches.in(read.records().toByteBuffer())) {
        try (RecordIterator all = RecordIterator.bounded(batch)) {
          all.skipTowards(offset);
          long last = Objects.requireNonNullElse(wanted.lower(batch.nextOffset()), offset);
          long bytes = 0;
          long next = offset;
          while (all.hasNext() && next <= last && bytes <= COPY_BYTES_MAX) {
            LogRecord record = all.next();
            next = record.offset() + 1;
            if (record.offset() >= offset && wanted.contains(record.offset())) {
              boolean isTooLarge = all.isCut() || Copy.of(record).bytes() > recordBytesMax;
              records.put(
                  record.offset(), isTooLarge ? Copy.TOO_LARGE : Copy.of(record.detached()));
              bytes += record.bytesInMemory();
            }
          }
          decompressed.add(all.readBytes());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      read.records().release();
    }
    return records;
  }

  private CompletionStage<Integer> send(
      SharePartitionKey key,
      String payer,
      TopicPartition source,
      String target,
      List<GivenUpRecord> letters,
      Map<Long, Copy> copies) {
    return topics
        .append(target, source.partition(), batch(key, source, letters, copies), payer)
        .thenCompose(error -> {
          boolean isTooLarge =
              error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE;
          if (error == Errors.NONE) {
            metrics.deadLetters(letters.size());
            return CompletableFuture.completedFuture(letters.size());
          }
          if (isTooLarge && letters.size() > 1) {
            return send(key, payer, source, target, letters.subList(0, letters.size() / 2), copies);
          }
          long first = letters.get(0).offset();
          if (isTooLarge && copies.getOrDefault(first, Copy.NONE).hasContent()) {
            return send(key, payer, source, target, letters, Map.of(first, Copy.TOO_LARGE));
          }
          if (error.exception() instanceof RetriableException) {
            throw error.exception();
          }
          return drop(key, letters, "topic " + target + " rejected them: " + error);
        });
  }

  private ByteBuffer batch(
      SharePartitionKey key,
      TopicPartition source,
      List<GivenUpRecord> letters,
      Map<Long, Copy> copies) {
    long nowMs = clock.nowMs();
    // With room for all: it would double for the headers behind a large value.
    int bytes = Math.toIntExact(batchBytes(key, letters, copies));
    try (BatchBuilder batch =
        new BatchBuilder(Compression.NONE, CompressionLevels.DEFAULTS, bytes)) {
      for (GivenUpRecord letter : letters) {
        Copy copy = copies.getOrDefault(letter.offset(), Copy.NONE);
        List<RecordHeader> headers =
            new ArrayList<>(
                DeadLetterTopics.headers(
                    source,
                    letter.offset(),
                    key.groupId(),
                    letter.deliveryCount(),
                    letter.isRejected()
                        ? "Offset rejected by client."
                        : "Offset delivery count exceeded the threshold."));
        headers.addAll(copy.headers());
        batch.append(nowMs, copy.key(), copy.value(), headers);
      }
      return batch.build();
    }
  }
}
