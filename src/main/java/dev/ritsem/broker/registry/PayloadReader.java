package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedPins;
import dev.ritsem.base.limit.TaskAttempt;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordBatch;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.record.SchemaPayload;
import dev.ritsem.wire.record.ValidatedBatches;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaCache;
import dev.ritsem.wire.schema.SchemaType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds records that cannot be read with their schemas, on threads of its own. Clients take turns.
 */
final class PayloadReader {
  private static final int BATCHES_OF_USER_MAX = 2;

  /** As many errors as the validation of a batch reports. */
  private static final int ERRORS_MAX = 100;

  /** A batch that takes longer is refused as too large, and producers split it. */
  private static final long WORK_NANOS = Duration.ofSeconds(10).toNanos();

  /** After this time it is the turn of another client. */
  private static final long TIME_SLICE_NANOS = Duration.ofMillis(20).toNanos();

  /** Skipping has no checkpoints, so a turn that skips more runs on the slow threads. */
  private static final long QUICKLY_SKIPPED_BYTES_MAX = 8 << 20;

  /** Values up to the default size of a batch are read in any case. */
  private static final int VALUE_BYTES_MIN = 1_048_588;

  /**
   * A value may take this fraction (1/n) of the memory for schemas: JSON takes some fifty times as
   * much as its text.
   */
  private static final int VALUE_PART = 32;

  /** What reading takes for a byte of a key or value, except for JSON of tiny elements. */
  private static final long READING_BYTES_PER_BYTE = 16;

  private final NodeRegistry registry;
  private final Clock clock;
  private final SchemaCache<NamedSchema, Known> schemas;
  private final SharedPins<NamedSchema, Known> schemasInWork;
  private final int valueBytesMax;
  private final AttemptThreads threads;

  /** A batch holds its parsed schemas between its turns. */
  private final Limiter<Object> batchesInWork = new Limiter<>();

  /**
   * A schema that records were read with.
   *
   * @param guid its global id
   * @param length of its text, and of those that it uses
   */
  private record Known(String guid, ParsedSchema parsed, long length) {}

  PayloadReader(NodeRegistry registry, Clock clock, long schemasBytesMax) {
    this(registry, clock, schemasBytesMax, AttemptThreads.start("ritsem-validation", clock));
  }

  PayloadReader(NodeRegistry registry, Clock clock, long schemasBytesMax, AttemptThreads threads) {
    this.threads = threads;
    this.registry = registry;
    this.clock = clock;
    this.schemas = new SchemaCache<>(schemasBytesMax, registry.memory(), registry.clock());
    this.schemasInWork = new SharedPins<>(registry.memory().transients());
    this.valueBytesMax =
        (int) Math.min(Integer.MAX_VALUE, Math.max(VALUE_BYTES_MIN, schemasBytesMax / VALUE_PART));
  }

  /** Forgets a schema if the registry has another one with its id: it may have begun anew. */
  void isNow(NamedSchema schema, String guid) {
    Known known = schemas.find(schema);
    if (known != null && !known.guid().equals(guid)) {
      schemas.remove(schema);
    }
    schemasInWork.forgetIf(schema, held -> !held.guid().equals(guid));
  }

  /**
   * Reads the records of a batch.
   *
   * @param used all schemas that it names
   * @param owner accounts take turns
   */
  CompletionStage<List<RecordError>> read(
      ValidatedBatches batches,
      boolean keys,
      boolean values,
      List<NamedSchema> used,
      RequestAccess client,
      String owner) {
    AttemptExecutor place = threads.of(owner);
    Map<NamedSchema, Known> parsed = new HashMap<>();
    SharedPins<NamedSchema, Known>.Holder holder = schemasInWork.newHolder(owner);
    CompletionStage<Long> length =
        batchesInWork.acquireWhenFree(owner, BATCHES_OF_USER_MAX, place).thenApply(acquired -> 0L);
    for (NamedSchema schema : used) {
      length =
          length.thenCompose(before ->
              find(schema, client, owner, place)
                  .thenApply(known -> hold(holder, parsed, schema, known, before)));
    }
    return length
        .thenCompose(all -> new Reading(batches, keys, values, parsed, owner, place).begin())
        .whenComplete((errors, failure) -> {
          holder.close();
          batchesInWork.release(owner, 1);
        });
  }

  /**
   * Adds a schema to those of a batch, which stay in memory and are charged until it is read.
   *
   * @param before the length of the others
   * @return the length of all
   */
  private long hold(
      SharedPins<NamedSchema, Known>.Holder holder,
      Map<NamedSchema, Known> parsed,
      NamedSchema schema,
      Known known,
      long before) {
    if (!parsed.isEmpty() && before + known.length() > schemas.charactersMax()) {
      throw new BatchRejected(
          ErrorCode.MESSAGE_TOO_LARGE,
          "The combined size of the records' schemas is too large: send smaller batches");
    }
    parsed.put(
        schema, holder.hold(schema, known, known.length() * SchemaCache.BYTES_PER_CHARACTER));
    return before + known.length();
  }

  private CompletionStage<Known> find(
      NamedSchema schema, RequestAccess client, String owner, AttemptExecutor place) {
    Known known = findParsed(schema);
    return known != null
        ? CompletableFuture.completedFuture(known)
        : registry
            .answerBroker(
                ValidationReads.call(ValidationReads.CONTENT, Map.of(), Stream.of(schema)),
                client,
                owner)
            .thenCompose(reply -> parseInTurn(schema, reply, owner, place));
  }

  private @Nullable Known findParsed(NamedSchema schema) {
    Known cached = schemas.find(schema);
    return cached != null ? cached : schemasInWork.find(schema);
  }

  /** The reply is charged while it waits. Another batch may parse the same schema meanwhile. */
  private CompletionStage<Known> parseInTurn(
      NamedSchema schema, RegistryReply reply, String owner, AttemptExecutor place) {
    PeakMemory waiting = PeakMemory.ofWaiting(registry.memory().transients(), owner);
    waiting.hold(PeakMemory.Buffer.RESPONSE, reply.body().remaining());
    return place
        .attempt(() -> {
          Known known = findParsed(schema);
          return known != null ? known : parse(schema, RemoteRegistry.read(reply), owner);
        })
        .whenComplete((known, failure) -> waiting.close());
  }

  private Known parse(NamedSchema schema, JsonNode content, String owner) {
    List<ReferencedSchema> references = new ArrayList<>();
    content
        .path(ValidationReads.REFERENCES)
        .properties()
        .forEach(
            one -> references.add(new ReferencedSchema(one.getKey(), one.getValue().asText())));
    String text = content.path(ValidationReads.TEXT).asText();
    Known known;
    try (PeakMemory memory = registry.newPeakMemory(owner)) {
      SchemaType type = SchemaType.valueOf(content.path(ValidationReads.TYPE).asText());
      ParsedSchema parsed = type.parse(text, references, memory, PeakMemory.Buffer.SCHEMA);
      known =
          new Known(
              content.path(ValidationReads.GUID).asText(),
              parsed,
              type.weight(parsed, text, references));
    } catch (InvalidSchemaException e) {
      throw new BatchRejected(
          ErrorCode.INVALID_RECORD,
          "Schema %s, which the records use, is invalid: %.300s".formatted(schema, e.getMessage()));
    }
    TaskAttempt.throwIfAbandoned();
    // After the release, so that the peak of parsing does not make the budget shed the schema.
    schemas.add(owner, schema, known, known.length());
    return known;
  }

  /**
   * Reads one batch, in several turns if it takes long. Each turn opens the batch anew, because a
   * codec and a record can take megabytes, and any number of users can wait for a turn.
   */
  private final class Reading {
    private final boolean keys;
    private final boolean values;
    private final Map<NamedSchema, Known> parsed;
    private final String owner;
    private final AttemptExecutor place;
    private final RecordBatch batch;
    private final List<RecordError> errors = new ArrayList<>();
    private final CompletableFuture<List<RecordError>> result = new CompletableFuture<>();

    /** The record with which the next attempt resumes. */
    private int index;

    /** The size of the records before it, without compression. */
    private long readBytes;

    private long workedNanos;

    Reading(
        ValidatedBatches batches,
        boolean keys,
        boolean values,
        Map<NamedSchema, Known> parsed,
        String owner,
        AttemptExecutor place) {
      this.owner = owner;
      this.keys = keys;
      this.values = values;
      this.parsed = parsed;
      this.place = place;
      this.batch = RecordBatch.at(batches.buffer(), batches.buffer().position());
    }

    CompletionStage<List<RecordError>> begin() {
      readOn();
      return result;
    }

    // Each failure belongs to the batch.
    private void readOn() {
      Callbacks.onComplete(
          place.attempt(this::readSlice),
          (isDone, failure) -> {
            if (failure != null) {
              result.completeExceptionally(failure);
              HeapExhaustion.report(CompletionCause.of(failure));
            } else if (isDone) {
              result.complete(errors);
            } else {
              readOn();
            }
          });
    }

    /** Returns whether the batch is done. */
    private boolean readSlice() {
      if (readBytes > QUICKLY_SKIPPED_BYTES_MAX) {
        TaskAttempt.leaveQuickThreads();
      }
      long begun = clock.nanoTime();
      try (PeakMemory memory = registry.newPeakMemory(owner);
          RecordIterator records = RecordIterator.outlines(batch, valueBytesMax)) {
        records.skipTo(index);
        // Reads for at least as long as it has skipped, so that skipping at most doubles the time.
        long skippedNanos = clock.nanoTime() - begun;
        long sliceNanos = skippedNanos + Math.max(TIME_SLICE_NANOS, skippedNanos);
        return memory.guarded(() -> readSlice(records, begun, sliceNanos));
      }
    }

    private boolean readSlice(RecordIterator records, long begun, long sliceNanos) {
      BooleanSupplier isTimeUp = () -> workedNanos + (clock.nanoTime() - begun) > WORK_NANOS;
      while (!isDone()) {
        check(records.next(), isTimeUp);
        readBytes = records.readBytes();
        long nanos = clock.nanoTime() - begun;
        if (workedNanos + nanos > WORK_NANOS) {
          throw new BatchRejected(
              ErrorCode.MESSAGE_TOO_LARGE,
              "Validating the records against their schemas took too long: send smaller batches");
        }
        if (nanos > sliceNanos) {
          workedNanos += nanos;
          break;
        }
      }
      return isDone();
    }

    private boolean isDone() {
      return index == batch.recordsCount() || errors.size() == ERRORS_MAX;
    }

    private void check(LogRecord record, BooleanSupplier isTimeUp) {
      String problem = keys ? problem(record, true, parsed, isTimeUp) : "";
      if (problem.isEmpty() && values) {
        problem = problem(record, false, parsed, isTimeUp);
      }
      TaskAttempt.throwIfAbandoned();
      if (!problem.isEmpty()) {
        errors.add(new RecordError(index, problem));
      }
      index++;
    }
  }

  private String problem(
      LogRecord record, boolean ofKey, Map<NamedSchema, Known> parsed, BooleanSupplier isTimeUp) {
    ByteBuffer whole = ofKey ? record.key() : record.value();
    if (whole == null) {
      return "";
    }
    String what = ofKey ? "key" : "value";
    int bytesMax = ofKey ? RecordIterator.OUTLINE_BYTES_MAX : valueBytesMax;
    if (whole.remaining() >= bytesMax) {
      return String.format(
          Locale.ROOT,
          "The record's %s is too large to validate: the limit is %,d bytes",
          what,
          bytesMax);
    }
    SchemaPayload payload = SchemaPayload.of(record, ofKey);
    Known schema = payload == null ? null : parsed.get(payload.schema());
    if (payload == null || schema == null) {
      return "The record has too many headers to find the schema of its %s".formatted(what);
    }
    TaskAttempt.leaveQuickThreadsFor(READING_BYTES_PER_BYTE * whole.remaining());
    String problem = schema.parsed().problemOf(payload.data(), isTimeUp);
    return problem.isEmpty()
        ? ""
        : "The record's %s does not match schema %s: %s".formatted(what, payload.schema(), problem);
  }
}
