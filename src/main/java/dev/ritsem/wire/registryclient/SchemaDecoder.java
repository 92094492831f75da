package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys and values in Confluent's format: a zero byte, the id of the schema in four bytes,
 * and the value. Schemas come from a registry. Thread-safe.
 */
public final class SchemaDecoder {
  /** The most heap that a decoder {@linkplain #forReader for one reader} keeps for itself. */
  public static final int READER_BYTES_MAX = ReaderPermissions.BYTES_MAX;

  private static final Duration WAIT = Duration.ofSeconds(3);

  /**
   * Names come from the schema, so a few bytes can stand for gigabytes of JSON. A value may have so
   * many bytes of it, and some for each of its own, up to a limit.
   */
  private static final int JSON_BYTES_BASE = 64_000;

  private static final int JSON_BYTES_PER_BYTE = 100;
  static final int JSON_BYTES_MAX = 16_000_000;

  /** Each level takes some of the thread's stack. */
  private static final int NESTED_MAX = 200;

  private static final JsonFactory JSON = nestedUpTo(NESTED_MAX);

  /** In Avro's JSON encoding, each union is a level too. */
  private static final JsonFactory STANDARD_JSON = nestedUpTo(2 * NESTED_MAX + 1);

  private final KnownSchemas schemas;

  /** In whose turns schemas are read. */
  private final String account;

  /**
   * Whether values that begin like those of a registry are such. Without a registry in the settings
   * they may be numbers, and stay as they are if no schema fits.
   */
  private final boolean certain;

  /** Null if the reader may see all schemas. */
  private final @Nullable ReaderPermissions permissions;

  /**
   * Whether values are in the JSON encodings of the specifications, and not in those for people.
   */
  private final boolean standard;

  private final long jsonBytesMax;

  /**
   * A value.
   *
   * @param format for example {@code avro}
   * @param json the value; null if it could not be decoded
   * @param problem why it could not be decoded
   */
  public record Decoded(int schema, String format, @Nullable String json, String problem) {}

  SchemaDecoder(KnownSchemas schemas, boolean certain) {
    this(
        schemas,
        "",
        certain,
        null,
        false,
        Math.min(JSON_BYTES_MAX, OperationLimit.DECODED_VALUE.bytes()));
  }

  private SchemaDecoder(
      KnownSchemas schemas,
      String account,
      boolean certain,
      @Nullable ReaderPermissions permissions,
      boolean standard,
      long jsonBytesMax) {
    this.jsonBytesMax = jsonBytesMax;
    this.standard = standard;
    this.permissions = permissions;
    this.schemas = schemas;
    this.account = account;
    this.certain = certain;
  }

  private static JsonFactory nestedUpTo(int levels) {
    return UntrustedJson.factory()
        .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(levels).build())
        .build();
  }

  private static SchemaDecoder of(
      Function<String, SchemaLookup> registries,
      boolean certain,
      Duration wait,
      long cacheBytes,
      MemoryBudget budget,
      Clock clock) {
    return new SchemaDecoder(
        new KnownSchemas(
            account ->
                (id, threads) -> {
                  PeakMemory memory = budget.newPeakMemory(account);
                  return registries
                      .apply(account)
                      .read(id, threads, memory)
                      .whenComplete((read, failure) -> memory.close());
                },
            cacheBytes,
            budget,
            AttemptThreads.start("ritsem-schemas", clock),
            wait,
            clock),
        certain);
  }

  /**
   * A decoder with the registry that the properties name; empty if they name none.
   *
   * @param properties of a node or client, others among them
   * @throws SettingsException if they cannot be used
   */
  public static Optional<SchemaDecoder> of(
      Map<String, String> properties, long cacheBytes, MemoryBudget budget, Clock clock) {
    return of(properties, WAIT, cacheBytes, budget, clock);
  }

  /**
   * As {@link #of(Map, long, MemoryBudget, Clock)}.
   *
   * @param wait how long readers wait for schemas that they see for the first time
   */
  public static Optional<SchemaDecoder> of(
      Map<String, String> properties,
      Duration wait,
      long cacheBytes,
      MemoryBudget budget,
      Clock clock) {
    if (properties.getOrDefault(SchemaSettings.URL_NAME, "").isBlank()) {
      return Optional.empty();
    }
    try {
      SchemaLookup registry = new RegistryClient(properties).lookup();
      return Optional.of(of(account -> registry, true, wait, cacheBytes, budget, clock));
    } catch (KafkaException e) {
      throw new SettingsException(
          "Invalid TLS settings for the schema registry: " + e.getMessage(), e);
    }
  }

  /**
   * A decoder with the registry of the cluster that has the records.
   *
   * @param wait how long readers wait for schemas that they see for the first time
   */
  public static SchemaDecoder of(
      RemoteRegistry registry, Duration wait, long cacheBytes, MemoryBudget budget, Clock clock) {
    return of(
        account -> new ClusterLookup(registry.paidBy(account)),
        false,
        wait,
        cacheBytes,
        budget,
        clock);
  }

  /**
   * A decoder with the same cache, for one reader. Values whose schemas it may not read stay as
   * they are.
   *
   * @param registry checks the permissions of that reader
   */
  public SchemaDecoder forReader(RemoteRegistry registry, Clock clock) {
    return new SchemaDecoder(
        schemas, account, certain, new ReaderPermissions(registry, clock), standard, jsonBytesMax);
  }

  /** The same for an account, which takes turns with others when schemas have to be read. */
  public SchemaDecoder forAccount(String name) {
    return new SchemaDecoder(schemas, name, certain, permissions, standard, jsonBytesMax);
  }

  /** The same for programs: see {@link ParsedSchema#writeStandardJson}. */
  public SchemaDecoder inStandardJson() {
    return new SchemaDecoder(schemas, account, certain, permissions, true, jsonBytesMax);
  }

  /** The same for a process that decodes one value at a time, which may therefore be larger. */
  public SchemaDecoder forTool() {
    return new SchemaDecoder(schemas, account, certain, permissions, standard, JSON_BYTES_MAX);
  }

  /**
   * Decodes a key or value.
   *
   * @param missing gets the id if the schema has to be read first, or if the registry is
   *     unavailable
   * @return null if the bytes have no schema
   * @throws PeakMemory.NoMemoryNow if the value is large once parsed, and others hold too much
   */
  public @Nullable Decoded decode(@Nullable ByteBuffer bytes, Collection<Integer> missing) {
    int id = SchemaPrefix.idOf(bytes);
    if (bytes == null || id == 0) {
      return null;
    }
    Decoded decoded = decode(id, bytes, missing);
    return certain || decoded.json() != null ? decoded : null;
  }

  private Decoded decode(int id, ByteBuffer bytes, Collection<Integer> missing) {
    KnownSchemas.Schema schema = schemas.find(account, id);
    if (schema == null) {
      return notKnown(id, missing);
    }
    if (schema.isUnavailable()) {
      missing.add(id);
    }
    ParsedSchema parsed = schema.parsed();
    if (parsed == null) {
      return new Decoded(id, "", null, schema.problem());
    }
    Boolean mayRead = permissions == null ? Boolean.TRUE : permissions.mayRead(id);
    if (mayRead == null) {
      return notKnown(id, missing);
    }
    if (!mayRead) {
      return new Decoded(id, "", null, "the user is not authorized to read its schema");
    }
    return decode(id, parsed, bytes.slice().position(SchemaPrefix.BYTES));
  }

  private static Decoded notKnown(int id, Collection<Integer> missing) {
    missing.add(id);
    return new Decoded(id, "", null, "the schema registry has not responded yet");
  }

  // Bytes that do not fit the schema make the libraries throw many kinds of exceptions.
  private Decoded decode(int id, ParsedSchema schema, ByteBuffer value) {
    String format = LetterCase.lower(schema.type().name());
    try (PeakMemory memory = schemas.newPeakMemory(account)) {
      return new Decoded(id, format, memory.guarded(() -> jsonOf(schema, value)), "");
    } catch (PeakMemory.NoMemoryNow notOfTheValue) {
      throw notOfTheValue;
    } catch (LimitedText.TooLongException e) {
      return new Decoded(id, format, null, "it is too large: " + e.getMessage());
    } catch (IOException | RuntimeException e) {
      return new Decoded(
          id, format, null, "it does not match its schema: " + KnownSchemas.reason(e));
    }
  }

  private String jsonOf(ParsedSchema schema, ByteBuffer value) throws IOException {
    LimitedText text =
        new LimitedText(
            Math.min(
                jsonBytesMax, JSON_BYTES_BASE + (long) JSON_BYTES_PER_BYTE * value.remaining()));
    try (JsonGenerator json = (standard ? STANDARD_JSON : JSON).createGenerator(text)) {
      if (standard) {
        schema.writeStandardJson(value, json);
      } else {
        schema.writeJson(value, json);
      }
      if (value.hasRemaining()) {
        throw new IOException("%s trailing bytes".formatted(value.remaining()));
      }
    }
    return text.toString();
  }

  /** Requests schemas. The stage completes, without failure, when it is worth to decode again. */
  public CompletionStage<Void> read(Collection<Integer> ids) {
    List<Integer> wanted = List.copyOf(ids);
    CompletionStage<Void> read =
        schemas.read(
            account, wanted.stream().filter(id -> schemas.find(account, id) == null).toList());
    ReaderPermissions reader = permissions;
    return reader == null
        ? read
        : read.thenCompose(done -> reader.request(wanted.stream().filter(this::exists).toList()));
  }

  private boolean exists(int id) {
    KnownSchemas.Schema schema = schemas.find(account, id);
    return schema != null && schema.parsed() != null;
  }
}
