package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.log.disk.LogIoException;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.TimestampAndOffset;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.server.QueuedRequest;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.TopicPermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds offsets by time or by name: earliest, latest, of the largest timestamp. Versions 1 to 11:
 * isolation from 2 on, leader epochs from 4, the largest timestamp from 7 (KIP-734), and from 8, 9
 * and 11 names that only differ from others where a log is tiered (KIP-405, 1005, 1023).
 *
 * <p>A search by time reads files, so it runs where blocking is allowed. For records that only the
 * remote storage has, the response waits without a thread. A search ends when its connection is
 * lost.
 */
public final class ListOffsetsHandler implements RequestHandler<ListOffsetsRequestData> {
  private static final short FIRST_VERSION_WITH_UNAVAILABLE_OFFSET = 5;
  private static final short FIRST_VERSION_WITH_LEADER_EPOCH = 4;
  private static final Logger log = LoggerFactory.getLogger(ListOffsetsHandler.class);

  private static final long LATEST = -1;
  private static final long EARLIEST = -2;
  private static final long MAX_TIMESTAMP = -3;
  private static final long EARLIEST_LOCAL = -4;
  private static final long LATEST_TIERED = -5;
  private static final long EARLIEST_PENDING_UPLOAD = -6;

  private static final int DEBUGGING_REPLICA = -2;
  private static final byte READ_COMMITTED = 1;
  private static final int NO_EPOCH = -1;
  private static final long UNKNOWN = -1;
  private static final int UNKNOWN_EPOCH = -1;

  /** A partition's part of the request and of the response, and its {@link Lookup}. */
  private static final long SEARCHED_PARTITION_BYTES = 160;

  private final PartitionLookup partitions;
  private final FairExecutor lookups;

  /**
   * @param blocking where files may be read
   * @param nanos the time by which turns are measured
   */
  public ListOffsetsHandler(PartitionLookup partitions, Executor blocking, LongSupplier nanos) {
    this.partitions = partitions;
    this.lookups = FairExecutor.inSlices(blocking, LogView.TIME_LOOKUPS_MAX, nanos);
  }

  @Override
  public void handle(ListOffsetsRequestData request, RequestContext context, Reply reply) {
    if (readsFiles(request)) {
      reply.hold(
          SEARCHED_PARTITION_BYTES
              * request.topics().stream().mapToLong(topic -> topic.partitions().size()).sum());
      QueuedRequest queued =
          new QueuedRequest(lookups, context.payerOf(request, reply), context, reply);
      queued.begin(request, () -> search(request, context, queued));
    } else {
      // A fetch before this request may still wait. An end offset read now could be older than its
      // records, and the consumer would compute a negative lag. There are no searches to wait for.
      reply.sendLazily(() -> answer(request, context));
    }
  }

  private static boolean readsFiles(ListOffsetsRequestData request) {
    for (ListOffsetsTopic topic : request.topics()) {
      for (ListOffsetsPartition partition : topic.partitions()) {
        if (partition.timestamp() >= 0 || partition.timestamp() == MAX_TIMESTAMP) {
          return true;
        }
      }
    }
    return false;
  }

  private void search(ListOffsetsRequestData request, RequestContext context, QueuedRequest reply) {
    Queue<Lookup> left = new ArrayDeque<>();
    ListOffsetsResponseData response = prepare(request, context, left::add);
    new Search(request, context, reply, response, left).step();
  }

  /** One partition of a request, and its part of the response. */
  private record Lookup(
      String topic, ListOffsetsPartition wanted, ListOffsetsPartitionResponse result) {}

  /**
   * Where a lookup goes on after it has waited.
   *
   * @param check throws if files must not be read any more
   */
  private record LookupTurns(Executor executor, Runnable check) {
    static final LookupTurns NONE = new LookupTurns(Runnable::run, () -> {});
  }

  /** Searches one partition in each task of its account, because each may take long. */
  private final class Search {
    private final ListOffsetsRequestData request;
    private final RequestContext context;
    private final QueuedRequest reply;
    private final ListOffsetsResponseData response;
    private final Queue<Lookup> left;

    /** Those that wait for a log or for the remote storage; none fails. */
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

    Search(
        ListOffsetsRequestData request,
        RequestContext context,
        QueuedRequest reply,
        ListOffsetsResponseData response,
        Queue<Lookup> left) {
      this.request = request;
      this.context = context;
      this.reply = reply;
      this.response = response;
      this.left = left;
    }

    void step() {
      if (reply.isLost()) {
        left.forEach(lookup -> lookup.result().setErrorCode(ErrorCode.REQUEST_TIMED_OUT.code()));
        left.clear();
      }
      Executor turns = reply.continuing();
      Lookup next = left.poll();
      if (next != null) {
        CompletableFuture<Void> found =
            find(next, request, context.version(), new LookupTurns(turns, reply::requireWanted));
        if (!found.isDone()) {
          waiting.add(found);
        }
      }
      if (!left.isEmpty()) {
        RequestTask.run(turns, context, reply, this::step);
      } else if (waiting.isEmpty()) {
        reply.send(response);
      } else {
        RequestTask.closeOnFailure(
            reply,
            CompletableFuture.allOf(waiting.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> reply.send(response)));
      }
    }
  }

  /** Responds to a request that needs no search. */
  private ListOffsetsResponseData answer(ListOffsetsRequestData request, RequestContext context) {
    return prepare(
        request,
        context,
        lookup -> Callbacks.logFailure(find(lookup, request, context.version(), LookupTurns.NONE)));
  }

  /**
   * @param allowed gets the partitions that are not refused, to fill in their results
   */
  private ListOffsetsResponseData prepare(
      ListOffsetsRequestData request, RequestContext context, Consumer<Lookup> allowed) {
    TopicPermissions permissions = new TopicPermissions(context.access(), AclOperation.DESCRIBE);
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    Set<TopicPartition> repeated = repeatedPartitions(request);
    for (ListOffsetsTopic topic : request.topics()) {
      ListOffsetsTopicResponse results = new ListOffsetsTopicResponse().setName(topic.name());
      response.topics().add(results);
      for (ListOffsetsPartition partition : topic.partitions()) {
        ListOffsetsPartitionResponse result =
            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        results.partitions().add(result);
        boolean twice =
            partition.partitionIndex() >= 0
                && repeated.contains(new TopicPartition(topic.name(), partition.partitionIndex()));
        if (!permissions.allow(topic.name())) {
          result.setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        } else if (twice) {
          result.setErrorCode(ErrorCode.INVALID_REQUEST.code());
        } else {
          allowed.accept(new Lookup(topic.name(), partition, result));
        }
      }
    }
    return response;
  }

  private static Set<TopicPartition> repeatedPartitions(ListOffsetsRequestData request) {
    Set<TopicPartition> seen = new HashSet<>();
    Set<TopicPartition> repeated = new HashSet<>();
    for (ListOffsetsTopic topic : request.topics()) {
      for (ListOffsetsPartition partition : topic.partitions()) {
        if (partition.partitionIndex() >= 0) {
          TopicPartition named = new TopicPartition(topic.name(), partition.partitionIndex());
          if (!seen.add(named)) {
            repeated.add(named);
          }
        }
      }
    }
    return repeated;
  }

  // A fault in one log is that partition's answer, and a request always gets one.
  private CompletableFuture<Void> find(
      Lookup lookup, ListOffsetsRequestData request, short version, LookupTurns turns) {
    String topic = lookup.topic();
    ListOffsetsPartition wanted = lookup.wanted();
    ListOffsetsPartitionResponse result = lookup.result();
    CompletionStage<Optional<TimestampAndOffset>> found;
    try {
      found = find(topic, wanted, request, version, turns);
    } catch (RuntimeException e) {
      found = CompletableFuture.failedFuture(e);
    }
    return found
        .thenAccept(record -> fill(result, record, version))
        .exceptionally(failure -> {
          result.setErrorCode(
              errorOf(topic, wanted.partitionIndex(), CompletionCause.of(failure)).code());
          return null;
        })
        .toCompletableFuture();
  }

  private static ErrorCode errorOf(String topic, int partition, Throwable failure) {
    if (failure instanceof WireException refused) {
      return refused.error();
    }
    if (failure instanceof LogIoException) {
      log.warn("Offset lookup for {}-{} failed", topic, partition, failure);
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    log.error("Offset lookup for {}-{} failed", topic, partition, failure);
    return ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  private CompletionStage<Optional<TimestampAndOffset>> find(
      String topic,
      ListOffsetsPartition wanted,
      ListOffsetsRequestData request,
      short version,
      LookupTurns turns) {
    turns.check().run();
    if (!isKnown(wanted.timestamp(), version)) {
      throw new WireException(ErrorCode.UNSUPPORTED_VERSION, "unsupported timestamp");
    }
    Partition replica = partitions.byName(topic, wanted.partitionIndex());
    PartitionView partition = replica.view();
    Function<PartitionView, LogView> logOf =
        now ->
            request.replicaId() == DEBUGGING_REPLICA
                ? now.readableLog(wanted.currentLeaderEpoch())
                : now.leaderLog(wanted.currentLeaderEpoch());
    LogView view = logOf.apply(partition);
    boolean searches = wanted.timestamp() >= 0 || wanted.timestamp() == MAX_TIMESTAMP;
    CompletableFuture<Void> opening = searches ? view.opening(view.logStartOffset()) : null;
    if (opening != null) {
      return opening.thenComposeAsync(
          open -> find(topic, wanted, request, version, turns), turns.executor());
    }
    boolean readCommitted = request.isolationLevel() == READ_COMMITTED;
    long committedEnd = readCommitted ? view.lastStableOffset() : view.highWatermark();
    long end = request.replicaId() == DEBUGGING_REPLICA ? view.logEndOffset() : committedEnd;
    boolean catchesUp = view.highWatermark() < partition.epochStart();
    return (wanted.timestamp() >= 0
            ? view.offsetForTimestamp(
                    wanted.timestamp(),
                    request.timeoutMs(),
                    turns.executor(),
                    () -> {
                      turns.check().run();
                      return logOf.apply(replica.view());
                    })
                .thenApply(found -> found.filter(record -> record.offset() < end))
            : CompletableFuture.completedFuture(
                named(view, wanted.timestamp(), end, partition.config().isTiered())))
        .thenApply(found -> {
          if (mayBeBehind(catchesUp, wanted.timestamp(), found)) {
            throw new WireException(
                version < FIRST_VERSION_WITH_UNAVAILABLE_OFFSET
                    ? ErrorCode.LEADER_NOT_AVAILABLE
                    : ErrorCode.OFFSET_NOT_AVAILABLE,
                "the new leader's high watermark has not caught up yet");
          }
          return found;
        });
  }

  /**
   * Whether a new leader would give an end that lies before what consumers have read from the one
   * before it (KIP-207).
   */
  private static boolean mayBeBehind(
      boolean catchesUp, long timestamp, Optional<TimestampAndOffset> found) {
    boolean asksForEnd = timestamp == LATEST || (timestamp >= 0 && found.isEmpty());
    return asksForEnd && catchesUp;
  }

  private static boolean isKnown(long timestamp, short version) {
    if (timestamp >= EARLIEST) {
      return true;
    }
    if (timestamp == MAX_TIMESTAMP) {
      return version >= 7;
    }
    if (timestamp == EARLIEST_LOCAL) {
      return version >= 8;
    }
    if (timestamp == LATEST_TIERED) {
      return version >= 9;
    }
    return timestamp == EARLIEST_PENDING_UPLOAD && version >= 11;
  }

  private static Optional<TimestampAndOffset> named(
      LogView view, long name, long end, boolean tiered) {
    if (name == LATEST) {
      return Optional.of(new TimestampAndOffset(UNKNOWN, end, view.latestEpoch()));
    }
    if (name == EARLIEST) {
      return Optional.of(named(view, view.logStartOffset()));
    }
    if (name == EARLIEST_LOCAL) {
      return Optional.of(named(view, view.localLogStartOffset()));
    }
    if (name == MAX_TIMESTAMP) {
      return view.maxTimestampOffset().filter(record -> record.offset() < end);
    }
    return tiered ? copied(view, name) : Optional.empty();
  }

  private static TimestampAndOffset named(LogView view, long offset) {
    return new TimestampAndOffset(UNKNOWN, offset, view.epochAt(offset));
  }

  /** Empty for the last copied record if none was copied, and for the next one in an empty log. */
  private static Optional<TimestampAndOffset> copied(LogView view, long timestamp) {
    long copiedUpTo = view.remote().endOffset();
    if (timestamp == EARLIEST_PENDING_UPLOAD) {
      return view.logStartOffset() == view.logEndOffset()
          ? Optional.empty()
          : Optional.of(named(view, Math.max(view.logStartOffset(), copiedUpTo)));
    }
    if (copiedUpTo > view.logStartOffset()) {
      return Optional.of(named(view, copiedUpTo - 1));
    }
    long deletedUpTo = Math.min(view.remote().highestEndOffset(), view.logStartOffset());
    return deletedUpTo > 0
        ? Optional.of(new TimestampAndOffset(UNKNOWN, deletedUpTo - 1, NO_EPOCH))
        : Optional.empty();
  }

  private static void fill(
      ListOffsetsPartitionResponse result, Optional<TimestampAndOffset> found, short version) {
    TimestampAndOffset record =
        found.orElse(new TimestampAndOffset(UNKNOWN, UNKNOWN, UNKNOWN_EPOCH));
    result.setTimestamp(record.timestampMs()).setOffset(record.offset());
    if (version >= FIRST_VERSION_WITH_LEADER_EPOCH) {
      result.setLeaderEpoch(record.leaderEpoch());
    }
  }
}
