package dev.ritsem.client.internal.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.transport.BrokerAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The effect of responses on the partitions they mention: new records, a position, a retry after a
 * pause, a reset, or a failure of the core.
 */
final class FetchResponses {
  private final FetchLimits limits;
  private final MetadataCore metadata;
  private final FetchCredit credit;
  private final Backoff backoff;
  private final Set<FetchedRecords> ready = new LinkedHashSet<>();

  /** Partitions that may have reached their end since the last check. */
  private final Set<PartitionReader> perhapsAtEnd = new LinkedHashSet<>();

  private long bytesFetched;
  private long served;
  private long fetches;
  private @Nullable RuntimeException failure;

  FetchResponses(FetchLimits limits, MetadataCore metadata, FetchCredit credit, Backoff backoff) {
    this.limits = limits;
    this.metadata = metadata;
    this.credit = credit;
    this.backoff = backoff;
  }

  /** Fetched records that were not delivered, oldest first. */
  Set<FetchedRecords> ready() {
    return ready;
  }

  /** Returns the credit of delivered records. */
  void onConsumed(FetchedRecords consumed) {
    if (ready.remove(consumed)) {
      credit.onConsumed(consumed.sizeInBytes());
      consumed.reader().onConsumed(consumed);
      perhapsAtEnd.add(consumed.reader());
    }
  }

  /** A partition whose records are all delivered; once for each end. */
  @Nullable PartitionEnd takeEnd() {
    for (Iterator<PartitionReader> each = perhapsAtEnd.iterator(); each.hasNext(); ) {
      PartitionReader next = each.next();
      each.remove();
      OptionalLong end = next.isDropped() ? OptionalLong.empty() : next.takeEnd();
      if (end.isPresent()) {
        return new PartitionEnd(next.partition, end.getAsLong());
      }
    }
    return null;
  }

  long bytesFetched() {
    return bytesFetched;
  }

  long fetches() {
    return fetches;
  }

  /** A failure that cannot be retried, or null. */
  @Nullable RuntimeException failure() {
    return failure;
  }

  /** Drops the fetched records of a partition. */
  void drop(PartitionReader reader) {
    for (FetchedRecords fetched : reader.fetched()) {
      ready.remove(fetched);
      credit.onConsumed(fetched.sizeInBytes());
    }
    reader.forgetFetched();
    perhapsAtEnd.remove(reader);
  }

  /** Retries after a pause. */
  void tryLater(PartitionReader reader, long nowMs) {
    reader.requested(false);
    reader.failed(nowMs + backoff.pauseMs(reader.failures() + 1));
  }

  /** Offsets were looked up. */
  void onListed(
      Map<TopicPartition, PartitionReader> asked, ListOffsetsResponseData response, long nowMs) {
    Map<TopicPartition, PartitionReader> unanswered = new HashMap<>(asked);
    response
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(found -> {
                  PartitionReader reader =
                      unanswered.remove(new TopicPartition(topic.name(), found.partitionIndex()));
                  if (reader != null && !reader.isDropped()) {
                    onListed(reader, ErrorCode.of(found.errorCode()), found.offset(), nowMs);
                  }
                }));
    unanswered.values().forEach(reader -> tryLater(reader, nowMs));
  }

  private void onListed(PartitionReader reader, ErrorCode error, long offset, long nowMs) {
    if (error == ErrorCode.NONE) {
      reader.requested(false);
      if (offset >= 0) {
        reader.onFound(offset);
      } else {
        reader.onNotFound();
      }
    } else if (error.retriable()) {
      metadata.markStale();
      tryLater(reader, nowMs);
    } else {
      failure = exception(error, reader.partition.toString());
    }
  }

  /** Records came, or reasons why they did not. */
  void onFetched(
      Map<TopicPartition, PartitionReader> asked, FetchResponseData response, long nowMs) {
    fetches++;
    ErrorCode error = ErrorCode.of(response.errorCode());
    if (error != ErrorCode.NONE && !error.retriable()) {
      failure = exception(error, "fetch");
    }
    Map<TopicPartition, PartitionReader> unanswered = new HashMap<>(asked);
    for (FetchableTopicResponse topic : response.responses()) {
      String name =
          topic.topic().isEmpty() ? metadata.current().name(topic.topicId()) : topic.topic();
      for (PartitionData data : topic.partitions()) {
        PartitionReader reader =
            name == null
                ? null
                : unanswered.remove(new TopicPartition(name, data.partitionIndex()));
        if (reader != null && !reader.isDropped()) {
          noteLeader(reader.partition, data, response);
          onFetched(reader, data, nowMs);
        }
        WireRecords.release(data.records());
      }
    }
    unanswered
        .values()
        .forEach(reader -> {
          if (error == ErrorCode.NONE) {
            // A full response may lack some partitions.
            reader.requested(false);
          } else {
            tryLater(reader, nowMs);
          }
        });
  }

  private void noteLeader(
      TopicPartition partition, PartitionData data, FetchResponseData response) {
    int leader = data.currentLeader().leaderId();
    NodeEndpoint endpoint = response.nodeEndpoints().find(leader);
    BrokerAddress address =
        endpoint == null ? null : new BrokerAddress(leader, endpoint.host(), endpoint.port());
    metadata.onLeader(partition, leader, data.currentLeader().leaderEpoch(), address);
  }

  private void onFetched(PartitionReader reader, PartitionData data, long nowMs) {
    ErrorCode error = ErrorCode.of(data.errorCode());
    if (error == ErrorCode.NONE) {
      reader.requested(false);
      boolean stable = limits.readCommitted() && data.lastStableOffset() >= 0;
      reader.onHighWatermark(stable ? data.lastStableOffset() : data.highWatermark());
      long fetchedFrom = reader.fetchPosition();
      take(reader, data);
      reader.onResponse(fetchedFrom, data.highWatermark(), nowMs);
      perhapsAtEnd.add(reader);
    } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE && reader.bufferedBytes() == 0) {
      reader.requested(false);
      reset(reader);
    } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
      // What was fetched before is delivered first.
      tryLater(reader, nowMs);
    } else if (error.retriable() && error != ErrorCode.CORRUPT_MESSAGE) {
      metadata.markStale();
      tryLater(reader, nowMs);
    } else {
      failure =
          exception(error, "%s at offset %s".formatted(reader.partition, reader.fetchPosition()));
    }
  }

  private void take(PartitionReader reader, PartitionData data) {
    ByteBuffer bytes = WireRecords.bytesOf(data.records());
    if (!bytes.hasRemaining()) {
      reader.succeeded();
      return;
    }
    List<FetchResponseData.AbortedTransaction> aborted = data.abortedTransactions();
    FetchedRecords fetched =
        new FetchedRecords(
            reader,
            bytes,
            limits.readCommitted() && aborted != null ? aborted : List.of(),
            limits.checkCrcs());
    if (fetched.nextOffset() <= reader.fetchPosition()) {
      failure =
          new RecordTooLargeException(
              "%s at offset %s: received %s bytes without a complete batch"
                  .formatted(reader.partition, reader.fetchPosition(), bytes.remaining()));
      return;
    }
    served++;
    reader.onFetched(fetched, served);
    credit.onFetched(fetched.sizeInBytes());
    bytesFetched += fetched.sizeInBytes();
    ready.add(fetched);
  }

  private void reset(PartitionReader reader) {
    if (limits.reset().isEmpty()) {
      failure =
          new OffsetOutOfRangeException(
              "Fetch position %s is out of range for partition %s, and auto.offset.reset is none"
                  .formatted(reader.fetchPosition(), reader.partition),
              Map.of(reader.partition, reader.fetchPosition()));
      return;
    }
    reader.restartAt(limits.reset().get());
  }

  static ApiException exception(ErrorCode error, String subject) {
    Errors kafka = Errors.forCode(error.code());
    return kafka.exception(subject + ": " + kafka.message());
  }
}
