package dev.ritsem.client.internal.browse;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.browse.RecordWriter.Content;
import dev.ritsem.client.internal.diagnostics.RecordFetch;
import dev.ritsem.client.internal.diagnostics.RecordFetch.Source;
import dev.ritsem.wire.protocol.AbortedTransactions;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.FetchedBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Writes committed records again: to another topic, or dead letters to where they come from. For
 * one resend at a time; does not block.
 */
public final class RecordResender {
  /** The batch with the record comes whole all the same. */
  private static final int FETCH_BYTES = 1;

  /** Larger values stay where they are: a batch can be much smaller than its records. */
  private static final int VALUE_BYTES_MAX = 16 << 20;

  /** The largest dead letter and its original, whose sizes are unknown until they are inflated. */
  private static final long READING_BYTES = 2L * VALUE_BYTES_MAX;

  private final ClusterClient cluster;
  private final RecordWriter writer;
  private final RecentMetadata metadata;
  private final Executor threads;
  private final PeakMemory memory;

  /**
   * @param threads search batches, which can take long to decompress
   * @param memory is charged with batches and records; the caller closes it
   */
  public RecordResender(ClusterClient cluster, Executor threads, PeakMemory memory, Clock clock) {
    this.memory = memory;
    this.cluster = cluster;
    this.threads = threads;
    this.writer = new RecordWriter(cluster, clock);
    this.metadata = new RecentMetadata(cluster, clock);
  }

  /**
   * What was written.
   *
   * @param written the new places
   * @param failure why the next record was not written, and no later one; null if all are
   */
  public record Resent(List<RecordPlace> written, @Nullable Throwable failure) {
    public Resent {
      written = List.copyOf(written);
    }

    private Resent and(RecordPlace next) {
      List<RecordPlace> more = new ArrayList<>(written);
      more.add(next);
      return new Resent(more, null);
    }
  }

  /** Where records are written. */
  public sealed interface Target {}

  /** A topic that gets the records as they are. */
  public record ToTopic(String topic) implements Target {}

  /**
   * The topics that dead letters come from. Any writer of a dead-letter topic can forge its
   * headers, so a letter goes back only to a topic that the caller expects.
   */
  public record ToOrigin(Set<String> expected) implements Target {}

  /** Writes records again, one after the other. The stage does not fail. */
  public CompletionStage<Resent> resend(List<RecordPlace> records, Target to) {
    CompletionStage<Resent> done = CompletableFuture.completedFuture(new Resent(List.of(), null));
    for (RecordPlace record : records) {
      done =
          done.thenCompose(before ->
              before.failure() != null
                  ? CompletableFuture.completedFuture(before)
                  : resend(record, to)
                      .handle((written, failure) ->
                          failure == null
                              ? before.and(written)
                              : new Resent(before.written(), CompletionCause.of(failure))));
    }
    return done;
  }

  private CompletionStage<RecordPlace> resend(RecordPlace place, Target to) {
    return read(place)
        .thenCompose(record -> {
          if (to instanceof ToTopic named) {
            return write(named.topic(), null, contentOf(record));
          }
          DeadLetterOrigin origin = expectedOrigin(place, record, (ToOrigin) to);
          return original(origin, record)
              .thenCompose(content -> write(origin.topic(), origin.partition(), content));
        });
  }

  private CompletionStage<RecordPlace> write(
      String topic, @Nullable Integer partition, Content content) {
    memory.hold(PeakMemory.Buffer.RESENT, content.bytesWhileWritten());
    return metadata.of(topic).thenCompose(known -> writer.write(known, topic, partition, content));
  }

  private static DeadLetterOrigin expectedOrigin(RecordPlace place, LogRecord letter, ToOrigin to) {
    DeadLetterOrigin origin = DeadLetterOrigin.of(letter.headers());
    if (origin == null) {
      throw new InvalidRequestException(
          "The record at %s is not a dead letter: specify a target topic.".formatted(place));
    }
    if (SystemTopics.isManagedByBrokers(origin.topic())) {
      throw new InvalidRequestException(
          "The dead letter at %s claims to come from the internal topic %s, and is not written there."
              .formatted(place, origin.topic()));
    }
    if (!to.expected().contains(origin.topic())) {
      throw new InvalidRequestException(
          "The dead letter at %s claims to come from topic %s. If you expect that, name this topic as its origin."
              .formatted(place, origin.topic()));
    }
    return origin;
  }

  private static Content contentOf(LogRecord record) {
    return new Content(record.key(), record.value(), record.headers());
  }

  /** Brokers leave key, value and headers out of letters, or only the headers. */
  private CompletionStage<Content> original(DeadLetterOrigin origin, LogRecord letter) {
    RecordPlace place = origin.record();
    Content copy =
        new Content(letter.key(), letter.value(), DeadLetterOrigin.without(letter.headers()));
    if (place == null) {
      return CompletableFuture.completedFuture(copy);
    }
    boolean hasCopy = letter.key() != null || letter.value() != null;
    return read(place)
        .thenApply(RecordResender::contentOf)
        .handle((content, failure) -> {
          if (failure == null) {
            return CompletableFuture.completedFuture(content);
          }
          return hasCopy && CompletionCause.of(failure) instanceof OffsetOutOfRangeException
              ? CompletableFuture.completedFuture(copy)
              : CompletableFuture.<Content>failedFuture(failure);
        })
        .thenCompose(found -> found);
  }

  private CompletionStage<LogRecord> read(RecordPlace place) {
    return metadata
        .of(place.topic())
        .thenCompose(known -> fetch(known, place))
        .thenApplyAsync(fetched -> find(fetched, place), threads)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                CompletionCause.of(failure) instanceof OffsetOutOfRangeException
                    ? missing(place)
                    : failure));
  }

  private static OffsetOutOfRangeException missing(RecordPlace place) {
    return new OffsetOutOfRangeException("There is no record at %s.".formatted(place));
  }

  private CompletionStage<FetchedBatches> fetch(MetadataResponseData known, RecordPlace place) {
    BrokerId leader = ClusterClient.leader(known, place.in());
    memory.hold(PeakMemory.Buffer.RESENT, READING_BYTES);
    Source source =
        new Source(
            place.topic(),
            known.topics().find(place.topic()).topicId(),
            place.partition(),
            leader.value());
    return cluster
        .at(
            leader,
            ApiKeys.FETCH,
            RecordFetch.request(source, place.offset(), FETCH_BYTES, IsolationLevel.READ_COMMITTED),
            FetchResponseData.class)
        .thenApply(response -> FetchedBatches.onlyIfSmall(response, memory).orThrow());
  }

  private LogRecord find(FetchedBatches fetched, RecordPlace place) {
    // Uncommitted records are not reported as missing, or a letter's copy would replace them.
    if (place.offset() >= fetched.lastStableOffset() && place.offset() < fetched.highWatermark()) {
      throw new InvalidRequestException(
          "The record at %s is in or after an open transaction. Try again when that has ended."
              .formatted(place));
    }
    // Nor are those that tiered storage has yet to download. A fetch skips compacted offsets.
    if (!fetched.batches().hasRemaining() && place.offset() < fetched.highWatermark()) {
      throw new OffsetNotAvailableException(
          "The record at %s cannot be read at the moment. Try again.".formatted(place));
    }
    AbortedTransactions aborted = new AbortedTransactions(fetched.aborted());
    for (RecordBatch batch : BatchIterator.over(fetched.batches())) {
      boolean isAborted = aborted.leaveOut(batch);
      if (batch.isControl()) {
        continue;
      }
      memory.hold(PeakMemory.Buffer.INFLATED, Compression.inflatedAtOnce(batch));
      try (RecordIterator all = RecordIterator.outlines(batch, VALUE_BYTES_MAX)) {
        all.skipTowards(place.offset());
        while (all.hasNext()) {
          LogRecord record = all.next();
          if (record.offset() == place.offset()) {
            if (isAborted) {
              throw new InvalidRequestException(
                  "The record at %s belongs to an aborted transaction.".formatted(place));
            }
            if (all.isCut()) {
              throw new InvalidRequestException(
                  "The record at %s is too large to resend.".formatted(place));
            }
            // A slice would keep the batch of a dead letter while its original is read.
            return batch.isCompressed() ? record : record.detached();
          }
        }
      }
    }
    throw missing(place);
  }
}
