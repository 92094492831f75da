package dev.ritsem.client.internal.consumer;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The consumer core: it reads partitions in order, each record once. For each partition it looks up
 * the start and the end, and then fetches from the leader while there is {@link FetchCredit}.
 * Partitions at their end wait in a long poll. Each partition is in at most one request at a time.
 */
public final class FetchCore implements ClientCore {
  private final FetchLimits limits;
  private final MetadataCore metadata;
  private final FetchRequests requests;
  private final ReaderTable readers;
  private final FetchCredit credit;
  private final FetchResponses responses;
  private final long resolveBeforeMs;
  private boolean everResolved;

  /** Whether one stream reads all partitions. */
  private boolean isReadAsWhole;

  private long polledMs;

  /** The last result of {@link #ready()}; null if it has to be determined again. */
  private @Nullable FetchedRecords first;

  private @Nullable RuntimeException failure;

  public FetchCore(
      List<BrokerAddress> bootstrap,
      ReadPlan plan,
      FetchLimits limits,
      RandomGenerator random,
      long nowMs) {
    this.limits = limits;
    this.metadata = new MetadataCore(bootstrap, limits.metadata(), random, nowMs);
    this.resolveBeforeMs = nowMs + limits.apiTimeoutMs();
    this.readers = new ReaderTable(plan, metadata);
    this.credit = new FetchCredit(limits);
    this.requests = new FetchRequests(limits, credit);
    Backoff backoff = new Backoff(limits.retryBackoffMs(), limits.retryBackoffMaxMs(), random);
    this.responses = new FetchResponses(limits, metadata, credit, backoff);
  }

  /** The cluster metadata; other cores can request topics too. */
  public MetadataCore metadata() {
    return metadata;
  }

  /** Reads this partition too. */
  public void assign(TopicPartition partition, Position start) {
    readers.add(partition, start);
  }

  /** Stops reading this partition, and drops its fetched records. */
  public void unassign(TopicPartition partition) {
    PartitionReader removed = readers.remove(partition);
    if (removed != null) {
      drop(removed);
    }
  }

  /** The partitions that are read. */
  public Collection<? extends PartitionAssignment> assignments() {
    return readers.all();
  }

  /**
   * Continues at another position, under a new assignment; drops the fetched records.
   *
   * @return false if the partition is not read
   */
  public boolean seek(TopicPartition partition, Position position) {
    PartitionReader reader = readers.get(partition);
    if (reader == null) {
      return false;
    }
    drop(reader);
    readers.replace(reader, position);
    return true;
  }

  /** The positions of partitions that were out of range and continue at a lower offset. */
  public Map<TopicPartition, Position> resetBackwards() {
    return readers.all().stream()
        .filter(PartitionReader::wentBack)
        .collect(
            Collectors.toMap(
                PartitionReader::partition,
                reader -> new Position.Known(reader.deliveredPosition())));
  }

  /** Pauses a partition; its fetched records are kept unless others need their credit. */
  public void pause(TopicPartition partition) {
    readers.pause(partition, true);
    first = null;
  }

  private void drop(PartitionReader reader) {
    responses.drop(reader);
    first = null;
  }

  /** Resumes a paused partition. */
  public void resume(TopicPartition partition) {
    readers.pause(partition, false);
  }

  /** Ends a partition whose stream has cancelled; drops its fetched records. */
  public void dismiss(TopicPartition partition) {
    PartitionReader reader = readers.get(partition);
    if (reader != null) {
      drop(reader);
      reader.dismiss();
    }
  }

  /** The records between position and end, as of the last response; -1 if unknown. */
  public long lag(TopicPartition partition) {
    PartitionReader reader = readers.get(partition);
    return reader == null ? -1 : reader.lag();
  }

  public ReadProgress progress(TopicPartition partition) {
    PartitionReader reader = readers.get(partition);
    return reader == null ? ReadProgress.UNKNOWN : reader.progress();
  }

  /** A partition whose records are all delivered; once for each end. */
  public @Nullable PartitionEnd takeEnd() {
    return responses.takeEnd();
  }

  /** The failure that ended the core, or null. */
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /**
   * The oldest fetched records of partitions that are not paused; null if there are none. The
   * caller delivers all of them and then calls {@link #onConsumed}.
   */
  public @Nullable FetchedRecords ready() {
    isReadAsWhole = true;
    if (first == null) {
      first = firstReady();
    }
    return first;
  }

  private @Nullable FetchedRecords firstReady() {
    for (FetchedRecords fetched : responses.ready()) {
      if (!fetched.reader().isPaused()) {
        return fetched;
      }
    }
    return null;
  }

  /** The oldest fetched records of a partition; null if there are none or it is paused. */
  public @Nullable FetchedRecords ready(TopicPartition partition) {
    PartitionReader reader = readers.get(partition);
    if (reader == null) {
      return null;
    }
    reader.onAskedByStream();
    return reader.isPaused() ? null : reader.fetched().peek();
  }

  /** Returns the credit of delivered records. */
  public void onConsumed(FetchedRecords consumed) {
    first = null;
    responses.onConsumed(consumed);
  }

  /** Whether all partitions are delivered up to their end. */
  public boolean isDone() {
    return responses.ready().isEmpty() && readers.isDone();
  }

  /** Whether start and end of all partitions are known. */
  public boolean isResolved() {
    return readers.isResolved();
  }

  /** The next offset to deliver of each partition with a known position. */
  public Map<TopicPartition, Long> positions() {
    return readers.positions();
  }

  /** The records between position and end of each partition, as of the last response. */
  public Map<TopicPartition, Long> lag() {
    return readers.lag();
  }

  @Override
  public void report(MetricSample sample) {
    sample.add(StreamMetric.CONSUMER_BYTES, bytesFetched());
    sample.add(StreamMetric.CONSUMER_BUFFERED_BYTES, bufferedBytes());
    lag()
        .forEach((partition, lag) ->
            sample.add(
                StreamMetric.CONSUMER_LAG,
                lag,
                "topic",
                partition.topic(),
                "partition",
                Integer.toString(partition.partition())));
  }

  public long bufferedBytes() {
    return credit.bufferedBytes();
  }

  public long bytesFetched() {
    return responses.bytesFetched();
  }

  public long fetches() {
    return responses.fetches();
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    if (failure != null) {
      return;
    }
    polledMs = nowMs;
    failIfOverdue(nowMs);
    if (failure != null) {
      return;
    }
    TopicMetadata unreadable = readers.adopt();
    if (unreadable != null) {
      failure = FetchResponses.exception(unreadable.error(), unreadable.name());
      return;
    }
    Map<BrokerAddress, List<PartitionReader>> lookups = new LinkedHashMap<>();
    Map<BrokerAddress, List<PartitionReader>> fetchable = new LinkedHashMap<>();
    dropUnreadSurplus();
    for (PartitionReader reader : readers.all()) {
      sort(reader, nowMs, lookups, fetchable);
    }
    lookups.forEach((leader, asked) -> lookUp(leader, asked, out));
    fetchable.forEach((leader, asked) -> fetch(leader, asked, out));
    metadata.poll(nowMs, out);
  }

  private void failIfOverdue(long nowMs) {
    KafkaException unavailability = metadata.unavailability(nowMs);
    if (unavailability != null) {
      failure = unavailability;
    } else if (!everResolved && nowMs >= resolveBeforeMs && !isResolved()) {
      failure =
          new TimeoutException(
              "Topics and starting offsets were not found within %s ms; requested %s"
                  .formatted(limits.apiTimeoutMs(), readers.unresolved()));
    }
    everResolved = everResolved || isResolved();
  }

  private void sort(
      PartitionReader reader,
      long nowMs,
      Map<BrokerAddress, List<PartitionReader>> lookups,
      Map<BrokerAddress, List<PartitionReader>> fetchable) {
    boolean wants =
        reader.lookup() != null
            || (reader.wantsMore()
                && (isRead(reader) || (credit.isPlenty() && !reader.wasRewound()))
                && credit.roomFor(reader, readers.all().size()) > 0);
    if (reader.isAsked() || !wants || nowMs < reader.retryAtMs()) {
      return;
    }
    BrokerAddress leader = metadata.current().leader(reader.partition);
    if (leader == null) {
      metadata.markStale();
    } else if (reader.lookup() != null) {
      lookups.computeIfAbsent(leader, any -> new ArrayList<>()).add(reader);
    } else {
      fetchable.computeIfAbsent(leader, any -> new ArrayList<>()).add(reader);
    }
  }

  /** Frees credit for the partitions that are read; the records are fetched again later. */
  private void dropUnreadSurplus() {
    if (credit.bufferedBytes() <= credit.beyondShares()) {
      return;
    }
    long unreadBytes = 0;
    for (PartitionReader reader : readers.all()) {
      unreadBytes += isRead(reader) ? 0 : reader.bufferedBytes();
      if (unreadBytes > credit.beyondShares()
          && !isRead(reader)
          && !reader.isAsked()
          && reader.bufferedBytes() > 0) {
        unreadBytes -= reader.bufferedBytes();
        drop(reader);
        reader.rewind();
      }
    }
  }

  private boolean isRead(PartitionReader reader) {
    return !reader.isPaused() && (isReadAsWhole || reader.hasStream());
  }

  private void lookUp(
      BrokerAddress leader, List<PartitionReader> asked, Consumer<OutgoingRequest> out) {
    asked.forEach(reader -> reader.requested(true));
    out.accept(requests.listOffsets(leader, asked, metadata.current()));
  }

  private void fetch(
      BrokerAddress leader, List<PartitionReader> asked, Consumer<OutgoingRequest> out) {
    FetchCredit.Grant grant = credit.take(leader, metadata.current().brokers().size());
    if (grant != null) {
      asked.forEach(reader -> reader.requested(true));
      // The partitions that were served longest ago come first: a response has room for some only.
      asked.sort(Comparator.comparingLong(PartitionReader::servedAt));
      out.accept(requests.fetch(leader, grant, asked, readers.all().size(), metadata.current()));
    }
  }

  @Override
  public long wakeAtMs() {
    if (failure != null) {
      return Long.MAX_VALUE;
    }
    long wake = everResolved ? metadata.wakeAtMs() : Math.min(resolveBeforeMs, metadata.wakeAtMs());
    for (PartitionReader reader : readers.all()) {
      // What is due already waits for a response or for credit, not for time.
      if (reader.retryAtMs() > polledMs && !reader.isAsked()) {
        wake = Math.min(wake, reader.retryAtMs());
      }
    }
    return wake;
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    metadata.onBrokerResponded(nowMs);
    if (request.context() == metadata) {
      metadata.onResponse(request, response, nowMs);
    } else if (response instanceof FetchResponseData fetched) {
      long bytesBefore = bytesFetched();
      responses.onFetched(requests.requested(request), fetched, nowMs);
      release(request, bytesFetched() == bytesBefore);
    } else {
      responses.onListed(requests.requested(request), (ListOffsetsResponseData) response, nowMs);
    }
    failure = failure == null ? responses.failure() : failure;
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable cause, long nowMs) {
    if (request.context() == metadata) {
      metadata.onFailure(request, cause, nowMs);
      return;
    }
    if (cause instanceof RetriableException) {
      metadata.onUnreachable(request.broker(), cause);
    } else if (failure == null) {
      failure = cause instanceof RuntimeException runtime ? runtime : new ApiException(cause);
    }
    if (request.purpose() != ConnectionPurpose.REQUESTS) {
      release(request, /* wasEmpty= */ false);
    }
    requests.requested(request).values().forEach(reader -> responses.tryLater(reader, nowMs));
  }

  private void release(OutgoingRequest request, boolean wasEmpty) {
    credit.giveBack(request.broker(), request.purpose(), requests.maxBytes(request), wasEmpty);
  }
}
