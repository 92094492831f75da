package dev.ritsem.broker.server.handler.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.TransactionEnds;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.RequestDeadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;

/**
 * Writes transaction markers to partitions that this broker leads, for the coordinators of
 * transactions ({@code WriteTxnMarkersSender}) and for administrators who abort hanging
 * transactions (KIP-664). Since version 2 a marker has the transaction version (KIP-1228).
 */
public final class WriteTxnMarkersHandler implements RequestHandler<WriteTxnMarkersRequestData> {
  /**
   * Markers of one request that are written at the same time. As many as a broker sends in one, so
   * that the markers of its requests are written in order.
   */
  private static final int UNDER_WAY_MAX = 1_000;

  private final BiFunction<TopicPartition, TransactionEnd, CompletionStage<ErrorCode>> ends;

  public WriteTxnMarkersHandler(TransactionEnds ends) {
    this(ends::end);
  }

  WriteTxnMarkersHandler(
      BiFunction<TopicPartition, TransactionEnd, CompletionStage<ErrorCode>> ends) {
    this.ends = ends;
  }

  @Override
  public void handle(WriteTxnMarkersRequestData request, RequestContext context, Reply reply) {
    WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
    List<Part> parts = new ArrayList<>();
    for (WritableTxnMarker marker : request.markers()) {
      WritableTxnMarkerResult result =
          new WritableTxnMarkerResult().setProducerId(marker.producerId());
      response.markers().add(result);
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        WritableTxnMarkerTopicResult ofTopic =
            new WritableTxnMarkerTopicResult().setName(topic.name());
        result.topics().add(ofTopic);
        for (int index : topic.partitionIndexes()) {
          WritableTxnMarkerPartitionResult answer =
              new WritableTxnMarkerPartitionResult()
                  .setPartitionIndex(index)
                  .setErrorCode(ErrorCode.REQUEST_TIMED_OUT.code());
          ofTopic.partitions().add(answer);
          parts.add(new Part(marker, topic.name(), answer));
        }
      }
    }
    if (context.access().allowsQuietlyOnCluster(AclOperation.ALTER)
        || context.access().allowsOnCluster(AclOperation.CLUSTER_ACTION)) {
      new Writing(parts, context, reply, response).run();
    } else {
      // Kafka's own response to a refusal takes minutes for topics whose names have equal hashes.
      parts.forEach(
          part -> part.answer().setErrorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()));
      reply.send(response);
    }
  }

  /** One marker in one partition. */
  private record Part(
      WritableTxnMarker marker, String topic, WritableTxnMarkerPartitionResult answer) {}

  private CompletionStage<ErrorCode> write(Part part, RequestContext context) {
    WritableTxnMarker marker = part.marker();
    if (marker.producerId() < 0 || marker.producerEpoch() < 0 || marker.transactionVersion() < 0) {
      return CompletableFuture.completedFuture(ErrorCode.INVALID_REQUEST);
    }
    if (part.answer().partitionIndex() < 0 || part.topic().isEmpty()) {
      return CompletableFuture.completedFuture(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    CompletionStage<ErrorCode> end =
        ends.apply(
            new TopicPartition(part.topic(), part.answer().partitionIndex()),
            new TransactionEnd(
                marker.producerId(),
                marker.producerEpoch(),
                marker.coordinatorEpoch(),
                marker.transactionResult(),
                marker.transactionVersion()));
    return RequestDeadline.within(
        TransactionEnds.COMMIT_MS_MAX, context, end, ErrorCode.REQUEST_TIMED_OUT);
  }

  /** The markers of one request on their way: the next one starts as one ends. */
  private final class Writing {
    private final List<Part> parts;
    private final RequestContext context;
    private final Reply reply;
    private final WriteTxnMarkersResponseData response;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger unfinished;

    /** Markers that may start now. The thread that raises it from 0 starts them. */
    private final AtomicInteger room = new AtomicInteger();

    Writing(
        List<Part> parts,
        RequestContext context,
        Reply reply,
        WriteTxnMarkersResponseData response) {
      this.parts = parts;
      this.context = context;
      this.reply = reply;
      this.response = response;
      this.unfinished = new AtomicInteger(parts.size());
    }

    void run() {
      if (parts.isEmpty()) {
        reply.send(response);
      } else {
        addRoom(Math.min(UNDER_WAY_MAX, parts.size()));
      }
    }

    // A loop and not a recursion: a thousand markers may complete at once.
    private void addRoom(int more) {
      if (room.getAndAdd(more) > 0) {
        return;
      }
      do {
        int at = next.getAndIncrement();
        if (at < parts.size()) {
          start(parts.get(at));
        }
      } while (room.decrementAndGet() > 0);
    }

    private void start(Part part) {
      RequestTask.onComplete(
          reply,
          write(part, context),
          (error, fault) -> {
            ErrorCode result = error == null ? ErrorCode.UNKNOWN_SERVER_ERROR : error;
            part.answer().setErrorCode(result.code());
            int skipped = reply.isAbandoned() ? skipTheRest() : 0;
            if (unfinished.addAndGet(-1 - skipped) == 0) {
              reply.send(response);
            } else {
              addRoom(1);
            }
          });
    }

    /** Returns how many markers will now never start. */
    private int skipTheRest() {
      return Math.max(0, parts.size() - next.getAndSet(parts.size()));
    }
  }
}
