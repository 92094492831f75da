package dev.ritsem.service.rest;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.client.KeyedTopic;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.transport.MetadataSize;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.service.rest.format.ProduceBody;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.produce.EncodedRecord;
import dev.ritsem.service.rest.produce.ProducerPool;
import dev.ritsem.service.rest.produce.TopicWriter;
import dev.ritsem.wire.routing.TopicLeaders;
import dev.ritsem.wire.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * The endpoint for conditional appends. Each request has its own {@link KeyedTopic}, which opens no
 * connections, so no client is shared between users or outlives its topic.
 */
record KeyAppendRoute(ProduceRoutes produce, NodeConnector leaders, ActorSystem<?> system) {
  private static final String EXPECTED = "expected_sequence";

  /** An allowance for the heap that a request's client occupies, without metadata. */
  private static final int CLIENT_BYTES = 16_384;

  private static final int CONFLICT = 409;
  private static final int TOO_LONG = 413;
  private static final int REFUSED = 422;
  private static final int OUTCOME_UNKNOWN = 504;

  HttpRoute path(String prefix) {
    return RequestedKey.withOptions(
            ProduceRoutes.postRecords(
                prefix + "/topics/{topic}/keys/{key}",
                "Appends records atomically if the key's last sequence number is the expected one."))
        .option(EXPECTED, "Required. The key's last sequence number, or 0 for a new key.")
        .answerLater(this::answer);
  }

  private CompletionStage<HttpReply> answer(HttpCall call) {
    TopicLeaders topic = produce.topics().existingToWrite(call.access(), call.part("topic"));
    RequestedKey key = RequestedKey.of(call, topic);
    long expected = call.number(EXPECTED, -1, Long.MAX_VALUE);
    if (expected < 0) {
      throw HttpException.badRequest(
          EXPECTED + " is required: the key's last sequence number, or 0 for a new key");
    }
    return records(call)
        .thenCompose(records -> {
          long stored =
              records.stream().mapToLong(record -> key.bytes().length + record.bytes()).sum();
          int bytes = ProduceRoutes.chargedBytes(call.body().length, stored);
          int heapBytes =
              ProduceRoutes.heapBytes(records, bytes, 1)
                  + CLIENT_BYTES
                  + MetadataSize.ofTopic(topic.partitions());
          return produce.withinLimits(
              call, bytes, heapBytes, () -> append(call.owner(), key, expected, records));
        });
  }

  private CompletionStage<List<RecordToWrite>> records(HttpCall call) {
    String type = call.header("Content-Type").orElse("");
    SchemaType schema = EmbeddedFormat.schemaOf(type);
    List<RecordToWrite> records =
        ProduceBody.parse(
            call.body(), schema == null ? EmbeddedFormat.ofType(type) : EmbeddedFormat.JSON, null);
    for (RecordToWrite record : records) {
      if (record.key() != null || record.partition() != null || record.timestampMs() != null) {
        throw HttpException.badRequest(
            "a record to append accepts only value and headers; the URL names the key and partition");
      }
    }
    return schema == null
        ? CompletableFuture.completedFuture(records)
        : produce
            .encodeAll(call, records, schema)
            .thenApply(encoded -> encoded.stream().map(EncodedRecord::record).toList());
  }

  private CompletionStage<HttpReply> append(
      String user, RequestedKey key, long expected, List<RecordToWrite> records) {
    // Closing lets the append finish.
    try (KeyedTopic<ByteBuffer, ByteBuffer> topic =
        KeyedTopic.create(
            key.topic(),
            ProducerPool.settings(leaders.paidBy(() -> user))
                .withPartitioner((name, bytes, value, count) -> key.partition()),
            new ByteBufferDeserializer(),
            system)) {
      return topic
          .appendEntries(
              ByteBuffer.wrap(key.bytes()),
              expected,
              records.stream().map(KeyAppendRoute::entry).toList())
          .handle((appended, failure) ->
              failure == null ? stored(appended) : failed(CompletionCause.of(failure)));
    }
  }

  // A value can be null, which the generic type cannot express.
  @SuppressWarnings("NullAway")
  private static KeyedTopic.Entry<ByteBuffer> entry(RecordToWrite record) {
    return new KeyedTopic.Entry<>(record.value(), TopicWriter.headers(record));
  }

  private static HttpReply stored(KeyedTopic.Appended appended) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("partition", appended.partition());
    body.put("offset", appended.offset());
    body.put("last_sequence", appended.lastSequence());
    return HttpReply.json(body);
  }

  static HttpReply.Document failed(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof SequenceConflictException conflict) {
      Map<String, Object> body = new LinkedHashMap<>();
      body.put("error_code", CONFLICT);
      body.put("message", message);
      body.put("last_sequence", conflict.lastSequence());
      return HttpReply.json(CONFLICT, body);
    }
    if (cause instanceof UnknownOutcomeException) {
      return new HttpException(
              OUTCOME_UNKNOWN,
              "%s. Repeat the request with the same %s; if that conflicts, read the key to see whose records were stored"
                  .formatted(message, EXPECTED))
          .document();
    }
    if (cause instanceof RecordTooLargeException || cause instanceof RecordBatchTooLargeException) {
      return new HttpException(
              TOO_LONG,
              "the records of an append must together fit in the topic's max.message.bytes")
          .document();
    }
    return (cause instanceof InvalidRecordException
            ? new HttpException(REFUSED, message)
            : HttpException.logged(cause))
        .document();
  }
}
