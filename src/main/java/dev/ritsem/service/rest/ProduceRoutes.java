package dev.ritsem.service.rest;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpMethod;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.service.rest.format.CloudEvents;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.service.rest.format.ProduceBody;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.service.rest.produce.EncodedRecord;
import dev.ritsem.service.rest.produce.ProduceReply;
import dev.ritsem.service.rest.produce.SchemaEncoder;
import dev.ritsem.service.rest.produce.SchemaFields;
import dev.ritsem.service.rest.produce.TopicWriter;
import dev.ritsem.service.rest.produce.WrittenRecord;
import dev.ritsem.wire.schema.SchemaType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The paths by which clients write records. Parsed records can be many times as large as their
 * body, so they are charged during every wait: for the topic, a schema, the quota or a partition.
 *
 * @param waiting limits the bytes of records that wait until a partition takes them
 */
record ProduceRoutes(
    UserTopics topics,
    TopicWriter writer,
    SchemaEncoder encoder,
    UserQuotas quotas,
    UserMemory waiting) {
  private static final int BODY_BYTES_MAX = 10_000_000;

  /** What a write takes for each partition, until it is answered. */
  private static final int BATCH_BYTES = 3_000;

  private static final String PARTITION_KEY = "partitionkey";
  private static final String LINES = "application/x-ndjson";

  /** The media types of records in the form of REST Proxy v2. */
  private static final String[] TYPES =
      Stream.of("json", "text", "binary", "avro", "jsonschema", "protobuf")
          .map(EmbeddedFormat::typeOf)
          .toArray(String[]::new);

  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int TOO_LONG = 413;
  private static final int REFUSED = 422;
  private static final int UNAVAILABLE = 503;

  List<HttpRoute> below(String prefix) {
    return List.of(
        post(
                prefix + "/topics/{topic}/records",
                "Produces the body as one record, or one per NDJSON line or CloudEvent.")
            .of("*/*", LINES, CloudEvents.STRUCTURED, CloudEvents.BATCH)
            .option("key", "The record key. Ignored for CloudEvents.")
            .option("partition", "The target partition, chosen by key by default.")
            .option(PARTITION_KEY, "If set, uses a CloudEvent's partitionkey attribute as the key.")
            .answerLater(this::writeBody),
        postRecords(prefix + "/topics/{topic}", "Produces records to a topic.")
            .answerLater(call -> writeRecords(call, null)),
        postRecords(
                prefix + "/topics/{topic}/partitions/{partition}",
                "Produces records to a partition.")
            .answerLater(call -> writeRecords(call, partition(call.part("partition")))));
  }

  /** An endpoint whose body has records in a format of REST Proxy v2. */
  static HttpRoute.Plan postRecords(String path, String about) {
    return post(path, about).of(TYPES);
  }

  private static HttpRoute.Plan post(String path, String about) {
    return HttpRoute.change(HttpMethod.POST, path, about, BODY_BYTES_MAX);
  }

  private static int partition(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw HttpException.badRequest("%s is not a valid partition".formatted(text));
    }
  }

  private CompletionStage<HttpReply> writeRecords(HttpCall call, @Nullable Integer partition) {
    topics.refuseUnlessWriter(call.access(), call.part("topic"));
    Optional<List<RecordToWrite>> events = events(call, partition);
    if (events.isPresent()) {
      return writeAll(call, events.get());
    }
    SchemaType schema = EmbeddedFormat.schemaOf(call.header("Content-Type").orElse(""));
    if (schema != null) {
      return writeEncoded(call, partition, schema);
    }
    EmbeddedFormat format = EmbeddedFormat.ofType(call.header("Content-Type").orElse(null));
    return write(call, ProduceBody.parse(call.body(), format, partition), call.body().length)
        .thenApply(written -> ProduceReply.of(OK, EmbeddedFormat.PLAIN_TYPE, written));
  }

  private CompletionStage<HttpReply> writeEncoded(
      HttpCall call, @Nullable Integer partition, SchemaType type) {
    return encodeAll(call, ProduceBody.parse(call.body(), EmbeddedFormat.JSON, partition), type)
        .thenCompose(encoded -> {
          EncodedRecord first = encoded.get(0);
          return write(
                  call, encoded.stream().map(EncodedRecord::record).toList(), call.body().length)
              .thenApply(written ->
                  ProduceReply.of(
                      OK,
                      EmbeddedFormat.PLAIN_TYPE,
                      written,
                      idOf(first.keySchema()),
                      idOf(first.valueSchema())));
        });
  }

  /** Applies the schemas that the body names, and fails unless all records match them. */
  CompletionStage<List<EncodedRecord>> encodeAll(
      HttpCall call, List<RecordToWrite> records, SchemaType type) {
    SchemaFields schemas = SchemaFields.of(call.body(), type);
    return encode(call, records.stream().map(schemas::typed).toList(), call.body().length)
        .thenApply(encoded -> {
          encoded.stream()
              .map(EncodedRecord::fault)
              .filter(Objects::nonNull)
              .findFirst()
              .ifPresent(fault -> {
                throw fault;
              });
          return encoded;
        });
  }

  private static @Nullable Integer idOf(EncodedRecord.@Nullable Version schema) {
    return schema == null ? null : schema.id();
  }

  /** Applies the schemas of records, if the user may write them: this may register a schema. */
  CompletionStage<List<EncodedRecord>> encode(
      HttpCall call, List<TypedRecord> records, int sentBytes) {
    long heldBytes =
        sentBytes
            + objectBytes(records.stream().map(TypedRecord::record))
            + records.stream().mapToLong(TypedRecord::copiedBytes).sum()
            + choiceBytes(records);
    return holding(
        call,
        heldBytes,
        () ->
            topics
                .toWrite(call.access(), call.part("topic"))
                .thenCompose(
                    topic -> encoder.encode(call.access(), call.owner(), topic.name(), records)));
  }

  /** Subjects and texts of schemas are copies, up to twice as large as they are in the body. */
  private static long choiceBytes(List<TypedRecord> records) {
    return HeapSize.of(
        records.stream()
            .flatMap(record -> Stream.of(record.key().schema(), record.value().schema()))
            .filter(Objects::nonNull)
            .toList());
  }

  private static Optional<List<RecordToWrite>> events(HttpCall call, @Nullable Integer partition) {
    return CloudEvents.read(
            call.header("Content-Type").orElse(""),
            call.headersBehind(CloudEvents.IN_HTTP),
            call.body(),
            call.parameter(PARTITION_KEY).isPresent())
        .map(events -> events.stream().map(event -> event.withPartition(partition)).toList());
  }

  private CompletionStage<HttpReply> writeBody(HttpCall call) {
    topics.refuseUnlessWriter(call.access(), call.part("topic"));
    Integer partition = call.parameter("partition").map(ProduceRoutes::partition).orElse(null);
    Optional<List<RecordToWrite>> events = events(call, partition);
    if (events.isPresent()) {
      return writeAll(call, events.get());
    }
    ByteBuffer key = call.parameter("key").map(StandardCharsets.UTF_8::encode).orElse(null);
    List<ByteBuffer> values =
        call.header("Content-Type").filter(type -> type.startsWith(LINES)).isPresent()
            ? ProduceBody.lines(call.body())
            : List.of(ByteBuffer.wrap(call.body()));
    return writeAll(
        call,
        values.stream()
            .map(value -> new RecordToWrite(partition, key, value, List.of(), null))
            .toList());
  }

  private CompletionStage<HttpReply> writeAll(HttpCall call, List<RecordToWrite> records) {
    return write(call, records, call.body().length)
        .thenApply(written -> ProduceReply.of(status(written), HttpReply.JSON, written));
  }

  /**
   * Writes records with the permissions and the quota of the user.
   *
   * @param sentBytes that the client has sent for them; a key that it sent once may be in each
   */
  CompletionStage<List<WrittenRecord>> write(
      HttpCall call, List<RecordToWrite> records, int sentBytes) {
    int bytes = chargedBytes(sentBytes, records.stream().mapToLong(RecordToWrite::bytes).sum());
    // The number of partitions is known only when the topic exists.
    return holding(
            call,
            heapBytes(records, bytes, 1),
            () -> topics.toWrite(call.access(), call.part("topic")))
        .thenCompose(topic ->
            withinLimits(
                call,
                bytes,
                heapBytes(records, bytes, topic.partitions()),
                () -> writer.write(call.owner(), topic, records)));
  }

  /**
   * What a write holds until it is answered. The bytes of the records are copied into batches, and
   * those into requests. Only the larger one of copies and objects counts, so that an ordinary
   * request fits into the memory that is kept for it.
   */
  static int heapBytes(List<RecordToWrite> records, int bytes, int partitions) {
    int objects =
        objectBytes(records.stream()) + BATCH_BYTES * Math.min(records.size(), partitions);
    return bytes + Math.max(2 * bytes, objects);
  }

  /** Two characters of a body can stand for a record or a header. */
  private static int objectBytes(Stream<RecordToWrite> records) {
    return records.mapToInt(RecordToWrite::objectBytes).sum();
  }

  /** The size of a write for the quota. Rejects a write that is too large. */
  static int chargedBytes(int sentBytes, long stored) {
    if (stored > BODY_BYTES_MAX) {
      throw new HttpException(
          TOO_LONG,
          String.format(
              Locale.ROOT,
              "The keys, values and headers exceed %,d bytes in total: send fewer records per request",
              BODY_BYTES_MAX));
    }
    return (int) Math.max(sentBytes, stored);
  }

  /** Runs a write when the user's quota and share of the heap allow it, and charges its bytes. */
  <T> CompletionStage<T> withinLimits(
      HttpCall call, int bytes, int heapBytes, Supplier<CompletionStage<T>> write) {
    return holding(
            call, heapBytes, () -> quotas.mayWrite(call.access()).thenCompose(may -> write.get()))
        .thenApply(written -> {
          var _ = quotas.written(call.access(), bytes);
          return written;
        });
  }

  /** The bytes include the body of the call, which the server has charged already. */
  private <T> CompletionStage<T> holding(
      HttpCall call, long bytes, Supplier<CompletionStage<T>> work) {
    return waiting.during(call.owner(), bytes - call.body().length, work);
  }

  /** Tools such as {@code curl --fail} look only at the status. */
  private static int status(List<WrittenRecord> records) {
    return records.stream()
        .filter(record -> !record.isStored())
        .findFirst()
        .map(record -> status(record.error()))
        .orElse(OK);
  }

  private static int status(ErrorCode error) {
    return switch (error) {
      case UNKNOWN_TOPIC_OR_PARTITION -> NOT_FOUND;
      case MESSAGE_TOO_LARGE -> TOO_LONG;
      default -> error.retriable() ? UNAVAILABLE : REFUSED;
    };
  }
}
