package dev.ritsem.wire.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the schemas that the records of a batch name, while the batch is validated. The format is
 * that of Confluent's serialisers: a zero byte and the id in front of the data, or a global id in a
 * header, which counts more. For one batch.
 */
public final class SchemaScan {
  /** So many schemas are looked up together. */
  static final int UNKNOWN_MAX = 1_000;

  private static final long ABSENT = -1;
  private static final long TOO_SHORT = -2;

  private static final ByteBuffer KEY_HEADER = UTF_8.encode(SchemaPayload.KEY_HEADER);
  private static final ByteBuffer VALUE_HEADER = UTF_8.encode(SchemaPayload.VALUE_HEADER);

  /** Null if keys need no schema. */
  private final @Nullable Part keys;

  private final @Nullable Part values;

  /** Whether the last record may have another schema than the one before, or a wrong one. */
  private boolean isOpen;

  /** Decides about a schema. */
  @FunctionalInterface
  public interface Rule {
    /** What is wrong with it; empty if it may be used; null if it has to be looked up. */
    @Nullable String problem(NamedSchema schema);
  }

  /**
   * @param keys null if keys need no schema
   * @param values null if values need none
   */
  public SchemaScan(@Nullable Rule keys, @Nullable Rule values) {
    this.keys = keys == null ? null : new Part("key", KEY_HEADER, keys);
    this.values = values == null ? null : new Part("value", VALUE_HEADER, values);
  }

  /** Passes over a key and a value. Returns whether there is a key. */
  boolean readKeyAndValue(RecordCursor records) {
    int keyLength = records.readVarint();
    read(records, keyLength, keys);
    read(records, records.readVarint(), values);
    return keyLength >= 0;
  }

  private void read(RecordCursor records, int length, @Nullable Part part) {
    if (part == null) {
      records.skip(length);
    } else if (part.read(records, length)) {
      isOpen = true;
    }
  }

  /** Passes over a header behind the length of its name. */
  void readHeader(RecordCursor records, int nameLength) {
    Part part =
        nameLength == VALUE_HEADER.limit()
            ? values
            : nameLength == KEY_HEADER.limit() ? keys : null;
    if (part == null) {
      records.skip(nameLength);
      records.skip(records.readVarint());
    } else if (part.readHeader(records.read(nameLength), records)) {
      isOpen = true;
    }
  }

  /**
   * Whether {@link #problem} has to be called for the last record. Most records have the schema of
   * the one before, so this is all that they take.
   */
  boolean isOpen() {
    return isOpen;
  }

  /** What is wrong with the last record; empty if nothing is. */
  String problem() {
    isOpen = false;
    String ofKey = keys == null ? "" : keys.problem();
    String ofValue = values == null ? "" : values.problem();
    return ofKey.isEmpty() ? ofValue : ofKey;
  }

  /**
   * Ends the scan of records that are right as far as is known.
   *
   * @throws SchemasNotKnown if schemas have to be looked up
   */
  void finish() {
    Set<NamedSchema> ofKeys = keys == null ? Set.of() : keys.unknown;
    Set<NamedSchema> ofValues = values == null ? Set.of() : values.unknown;
    if (!ofKeys.isEmpty() || !ofValues.isEmpty()) {
      throw new SchemasNotKnown(ofKeys, ofValues);
    }
  }

  /** All keys or all values. */
  private static final class Part {
    private final String name;
    private final ByteBuffer header;
    private final Rule rule;

    /** Empty in most batches, so it is made when it is needed. */
    private Set<NamedSchema> unknown = Set.of();

    /** The prefix of the last record that was right; no prefix in the beginning. */
    private long rightPrefix = ABSENT;

    // The following describe the last record.

    /** Whether it has another prefix than the last right one, or a global id. */
    private boolean isOpen;

    /** The bytes in front of the data, as a number; or one of the negative numbers above. */
    private long prefix;

    /** Null if no header has one. */
    private @Nullable UUID guid;

    Part(String name, ByteBuffer header, Rule rule) {
      this.name = name;
      this.header = header;
      this.rule = rule;
    }

    /** Returns whether the record has to be looked at. */
    boolean read(RecordCursor records, int length) {
      if (length >= SchemaPayload.ID_PREFIX_BYTES) {
        prefix = records.skipBehindPrefix(length);
      } else {
        prefix = length < 0 ? ABSENT : TOO_SHORT;
        records.skip(length);
      }
      if (prefix == rightPrefix) {
        return false;
      }
      isOpen = true;
      return true;
    }

    /** Returns whether the header has a global id. */
    boolean readHeader(ByteBuffer headerName, RecordCursor records) {
      int length = records.readVarint();
      if (length < SchemaPayload.GUID_PREFIX_BYTES || !headerName.equals(header)) {
        records.skip(length);
        return false;
      }
      ByteBuffer value = records.read(SchemaPayload.GUID_PREFIX_BYTES);
      records.skip(length - SchemaPayload.GUID_PREFIX_BYTES);
      if (value.get() != SchemaPayload.GUID_FOLLOWS) {
        return false;
      }
      guid = new UUID(value.getLong(), value.getLong());
      isOpen = true;
      return true;
    }

    String problem() {
      if (!isOpen) {
        return "";
      }
      isOpen = false;
      UUID global = guid;
      guid = null;
      if (global != null && prefix != ABSENT) {
        return problem(NamedSchema.of(global));
      }
      String problem = ofPrefix();
      if (problem.isEmpty()) {
        rightPrefix = prefix;
      }
      return problem;
    }

    private String ofPrefix() {
      if (prefix == ABSENT) {
        return "";
      }
      // The first byte is 0, and then this is the id.
      return prefix == (prefix & 0xFFFF_FFFFL)
          ? problem(NamedSchema.of((int) prefix))
          : "Its %s has no schema: use a schema registry serializer".formatted(name);
    }

    private String problem(NamedSchema schema) {
      String problem = rule.problem(schema);
      if (problem == null && unknown.size() < UNKNOWN_MAX) {
        unknown = unknown.isEmpty() ? new LinkedHashSet<>() : unknown;
        unknown.add(schema);
      }
      return problem == null ? "" : problem;
    }
  }
}
