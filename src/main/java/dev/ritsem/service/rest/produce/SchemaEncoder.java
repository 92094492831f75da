package dev.ritsem.service.rest.produce;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TaskAttempt;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.service.rest.format.RecordToWrite;
import dev.ritsem.service.rest.format.SchemaChoice;
import dev.ritsem.service.rest.format.TypedRecord;
import dev.ritsem.service.rest.produce.EncodedRecord.Version;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.ValueEncoder;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaLimitException;
import dev.ritsem.wire.schema.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys and values that come as JSON, with schemas of the cluster's registry, which the user
 * may use. The bytes are those of Confluent's serialisers: a zero, the id, and the value. A schema
 * can make this slow, so it has threads of its own, on which users take turns.
 */
public final class SchemaEncoder {
  private static final int PREFIX_BYTES = 5;
  private static final int REQUESTS_OF_USER_MAX = 2;

  /** A request that takes longer is refused. */
  private static final long WORK_NANOS = Duration.ofSeconds(10).toNanos();

  /** After this time it is the turn of another user. */
  private static final long TIME_SLICE_NANOS = Duration.ofMillis(20).toNanos();

  /**
   * The size limit of a key or value as JSON. It is compared with its schema as a tree, many times
   * as large.
   */
  private static final int JSON_BYTES_MAX = 4_000_000;

  /** The text of other values than Protobuf's is not charged up to this size. */
  private static final int ORDINARY_JSON_BYTES_MAX = 1 << 20;

  /** As much as a request may write. Encoding can make a value four times as large. */
  private static final int ENCODED_BYTES_MAX = 10_000_000;

  /** Each record can have a fault of its own, and the registry lists all incompatibilities. */
  private static final int FAULT_CHARACTERS_MAX = 1_000;

  /** The charge for results grows in such steps, which spares the budget's lock. */
  private static final int RESULTS_STEP_BYTES = 16 << 10;

  private static final int TOO_LONG = 413;
  private static final int UNPROCESSABLE = 422;

  /** The code of REST Proxy. */
  private static final int BAD_VALUE = 42_203;

  private final Function<RequestAccess, RemoteRegistry> registries;
  private final MemoryBudget budget;
  private final Clock clock;
  private final AttemptThreads workers;

  /** A request holds its parsed schemas between its turns, however small it is itself. */
  private final Limiter<Object> requests = new Limiter<>();

  public SchemaEncoder(
      Function<RequestAccess, RemoteRegistry> registries, MemoryBudget budget, Clock clock) {
    this(registries, budget, clock, AttemptThreads.start("ritsem-rest-schemas", clock));
  }

  SchemaEncoder(
      Function<RequestAccess, RemoteRegistry> registries,
      MemoryBudget budget,
      Clock clock,
      AttemptThreads workers) {
    this.workers = workers;
    this.budget = budget;
    this.registries = registries;
    this.clock = clock;
  }

  /**
   * The result of looking a schema up.
   *
   * @param fault why it cannot be used; if null, the schema is there unless none was chosen
   */
  private record Lookup(
      @Nullable SchemaChoice choice,
      @Nullable Version version,
      @Nullable ParsedSchema schema,
      @Nullable HttpException fault) {
    static final Lookup NONE = new Lookup(null, null, null, null);

    static Lookup failed(SchemaChoice choice, Throwable failure) {
      return new Lookup(
          choice, null, null, HttpException.logged(failure).shortenedTo(FAULT_CHARACTERS_MAX));
    }
  }

  /**
   * Encodes the keys and values that have a schema.
   *
   * @param owner whose turns it takes
   * @return fails with an {@link HttpException} if it takes too long, or too much memory. The
   *     caller must charge the results before it waits with them
   */
  public CompletionStage<List<EncodedRecord>> encode(
      RequestAccess user, Object owner, String topic, List<TypedRecord> records) {
    if (records.stream()
        .allMatch(one -> one.key().schema() == null && one.value().schema() == null)) {
      return CompletableFuture.completedFuture(
          records.stream()
              .map(one -> new EncodedRecord(one, one.record(), null, null, null))
              .toList());
    }
    RemoteRegistry registry = registries.apply(user);
    AttemptExecutor threads = workers.of(owner);
    Encoding encoding =
        new Encoding(records, new SchemaFinder(registry, topic, threads), user.account());
    return requests
        .acquireWhenFree(owner, REQUESTS_OF_USER_MAX, threads)
        .thenCompose(acquired -> encoding.next())
        .whenComplete((encoded, failure) -> {
          encoding.keyMemory.close();
          encoding.valueMemory.close();
          encoding.doneMemory.close();
          requests.release(owner, 1);
        });
  }

  /**
   * The records of one request, in several turns if they take long. Only the schemas of the current
   * record are in memory.
   */
  private final class Encoding {
    private final List<TypedRecord> given;
    private final SchemaFinder finder;
    private final PeakMemory keyMemory;
    private final PeakMemory valueMemory;
    private final PeakMemory jsonMemory;
    private final PeakMemory doneMemory;
    private final List<EncodedRecord> done = new ArrayList<>();
    private Lookup key = Lookup.NONE;
    private Lookup value = Lookup.NONE;
    private long workedNanos;
    private long encodedBytes;
    private long doneBytes;

    Encoding(List<TypedRecord> given, SchemaFinder finder, String account) {
      this.given = given;
      this.finder = finder;
      this.keyMemory = budget.newPeakMemory(account);
      this.valueMemory = budget.newPeakMemory(account);
      this.jsonMemory = budget.newPeakMemory(account);
      this.doneMemory = PeakMemory.ofWaiting(budget.transients(), account);
    }

    CompletionStage<List<EncodedRecord>> next() {
      if (done.size() == given.size()) {
        return CompletableFuture.completedFuture(done);
      }
      if (workedNanos > WORK_NANOS) {
        throw new HttpException(
            TOO_LONG,
            "encoding these records with their schema took too long: send fewer records per request");
      }
      TypedRecord record = given.get(done.size());
      // A schema is dropped before the next one is parsed, which takes over its charge.
      key = fits(key, record.key().schema()) ? key : Lookup.NONE;
      value = fits(value, record.value().schema()) ? value : Lookup.NONE;
      return lookUp(key, record.key().schema(), "key", keyMemory)
          .thenAccept(found -> key = found)
          .thenCompose(found -> lookUp(value, record.value().schema(), "value", valueMemory))
          .thenAccept(found -> value = found)
          .thenCompose(found -> finder.threads().attempt(this::runTimeSlice))
          .thenCompose(count -> next());
    }

    private CompletionStage<Lookup> lookUp(
        Lookup last, @Nullable SchemaChoice choice, String part, PeakMemory memory) {
      if (fits(last, choice)) {
        return CompletableFuture.completedFuture(last);
      }
      return finder
          .find(Objects.requireNonNull(choice), part, memory)
          .thenCompose(found -> read(choice, found, memory))
          .exceptionally(failure -> Lookup.failed(choice, failure));
    }

    private static boolean fits(Lookup last, @Nullable SchemaChoice choice) {
      return choice == null || choice.equals(last.choice());
    }

    /** Only the texts of the schema are kept while its references are read, and not its version. */
    private CompletionStage<Lookup> read(SchemaChoice choice, JsonNode found, PeakMemory memory) {
      Version version =
          new Version(
              SchemaFinder.typeOf(found),
              found.path("subject").asText(),
              found.path("version").asInt(),
              found.path("id").asInt());
      long begun = clock.nanoTime();
      return ValueEncoder.fetch(found, finder.registry(), finder.threads(), memory)
          .whenComplete((parsing, failure) -> workedNanos += clock.nanoTime() - begun)
          .thenCompose(parsing -> finder.threads().attempt(() -> parse(parsing)))
          .thenApply(schema -> new Lookup(choice, version, schema, null))
          .exceptionallyCompose(failure ->
              CompletableFuture.failedFuture(
                  CompletionCause.of(failure) instanceof IllegalArgumentException invalid
                      ? SchemaFinder.unusable(
                          "schema %s cannot be used: %s"
                              .formatted(version.id(), invalid.getMessage()))
                      : failure));
    }

    private ParsedSchema parse(Supplier<ValueEncoder> parsing) {
      long begun = clock.nanoTime();
      try {
        return parsing.get().schema();
      } finally {
        workedNanos += clock.nanoTime() - begun;
      }
    }

    /** Returns the number of records that are done. */
    private int runTimeSlice() {
      long begun = clock.nanoTime();
      BooleanSupplier isTimeUp = () -> workedNanos + (clock.nanoTime() - begun) > WORK_NANOS;
      long nanos = 0;
      while (done.size() < given.size() && nanos <= TIME_SLICE_NANOS) {
        TypedRecord record = given.get(done.size());
        if (!fits(key, record.key().schema()) || !fits(value, record.value().schema())) {
          break;
        }
        EncodedRecord encoded =
            encoded(
                record,
                record.key().schema() == null ? Lookup.NONE : key,
                record.value().schema() == null ? Lookup.NONE : value,
                jsonMemory,
                isTimeUp);
        TaskAttempt.throwIfAbandoned();
        encodedBytes += encoded.record().bytes();
        if (encodedBytes > ENCODED_BYTES_MAX) {
          throw new HttpException(
              TOO_LONG,
              String.format(
                  Locale.ROOT,
                  "The encoded records exceed %,d bytes in total: send fewer records per request",
                  ENCODED_BYTES_MAX));
        }
        keep(encoded);
        nanos = clock.nanoTime() - begun;
      }
      workedNanos += nanos;
      return done.size();
    }

    /** Charges a result at once, because the attempt can end within any later record. */
    private void keep(EncodedRecord encoded) {
      doneBytes += encoded.bytesAfter(done.isEmpty() ? null : done.getLast());
      done.add(encoded);
      if (done.size() < given.size()) {
        try {
          long steps = doneBytes / RESULTS_STEP_BYTES + 1;
          doneMemory.hold(PeakMemory.Buffer.RECORDS, steps * RESULTS_STEP_BYTES);
        } catch (PeakMemory.NoMemoryNow e) {
          throw UserMemory.refusal();
        }
      }
    }
  }

  private static EncodedRecord encoded(
      TypedRecord sent, Lookup key, Lookup value, PeakMemory memory, BooleanSupplier isTimeUp) {
    RecordToWrite record = sent.record();
    try {
      return new EncodedRecord(
          sent,
          new RecordToWrite(
              record.partition(),
              encoded(key, record.key(), memory, isTimeUp),
              encoded(value, record.value(), memory, isTimeUp),
              record.headers(),
              record.timestampMs()),
          key.version(),
          value.version(),
          null);
    } catch (HttpException fault) {
      return new EncodedRecord(sent, record, null, null, fault);
    }
  }

  // Values that do not fit make the libraries throw many kinds of exceptions.
  private static @Nullable ByteBuffer encoded(
      Lookup found, @Nullable ByteBuffer json, PeakMemory memory, BooleanSupplier isTimeUp) {
    if (found.fault() != null) {
      throw found.fault();
    }
    ParsedSchema schema = found.schema();
    Version known = found.version();
    if (schema == null || known == null || json == null) {
      return json;
    }
    if (json.remaining() > JSON_BYTES_MAX) {
      throw new HttpException(
          TOO_LONG,
          String.format(
              Locale.ROOT,
              "a value with a schema must not exceed %,d bytes as JSON",
              JSON_BYTES_MAX));
    }
    TaskAttempt.leaveQuickThreadsFor(ValueEncoder.ENCODING_BYTES_PER_BYTE * json.remaining());
    try (memory) {
      if (schema.type() == SchemaType.PROTOBUF || json.remaining() > ORDINARY_JSON_BYTES_MAX) {
        memory.hold(
            PeakMemory.Buffer.SHOWN, ValueEncoder.ENCODING_BYTES_PER_BYTE * json.remaining());
      }
      String text = StandardCharsets.UTF_8.decode(json.duplicate()).toString();
      byte[] value = memory.guarded(() -> schema.bytesOf(text, isTimeUp));
      return ByteBuffer.allocate(PREFIX_BYTES + value.length)
          .put((byte) 0)
          .putInt(known.id())
          .put(value)
          .flip();
    } catch (PeakMemory.NoMemoryNow e) {
      throw HttpException.logged(e);
    } catch (SchemaLimitException e) {
      throw new HttpException(TOO_LONG, "a value is too large: " + e.getMessage());
    } catch (IOException | RuntimeException e) {
      throw new HttpException(
          UNPROCESSABLE,
          BAD_VALUE,
          // Each record keeps its own, and a library may quote any part of the schema.
          "a value does not match schema %s: %.300s".formatted(known.id(), e.getMessage()));
    }
  }
}
