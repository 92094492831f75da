package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.log.config.SchemaValidation;
import dev.ritsem.broker.log.config.SchemaValidation.Level;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.record.TopicSchemas.Payloads;
import dev.ritsem.wire.record.BatchRejected;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.SchemaScan;
import dev.ritsem.wire.record.SchemasNotKnown;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates the schemas of one batch. If something has to be looked up or read, the batch waits,
 * and is validated again afterwards: its partition may have moved or changed meanwhile.
 */
final class SchemaCheck {
  /** A round finds all schemas of almost any batch. */
  private static final int ROUNDS_MAX = 3;

  /** The objects of a batch that waits. */
  private static final int WAITING_BYTES = 1_500;

  /** What a waiting batch keeps about each of its schemas, which take a few bytes of a request. */
  private static final int SCHEMA_BYTES = 400;

  private final TopicSchemas schemas;
  private final RequestAccess client;
  private final String payer;
  private final @Nullable Side keys;
  private final @Nullable Side values;
  private int rounds;

  /** Null until it is known. Written before the batch stops waiting. */
  private @Nullable Supplier<ValidatedBatches> result;

  /** The batch cannot be validated before something has ended, which never fails. */
  static final class Waiting extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient CompletionStage<?> end;

    private Waiting(CompletionStage<?> end) {
      super("The batch is waiting for its schemas", null, false, false);
      this.end = end;
    }

    CompletionStage<?> end() {
      return end;
    }
  }

  /**
   * The check of a batch for a topic; null if it needs no schemas.
   *
   * @param demanded by the topic itself; null for nothing
   */
  static @Nullable SchemaCheck of(
      String topic,
      @Nullable SchemaValidation demanded,
      PartitionLookup topics,
      TopicSchemas schemas,
      RequestContext client,
      String payer) {
    Optional<String> target = DelayedDelivery.targetOf(topic);
    if (target.isPresent()) {
      // The records are appended there without another check.
      TopicImage image = topics.topic(target.get());
      SchemaValidation later =
          image == null || !DelayedDelivery.isOn(image)
              ? null
              : SchemaValidation.of(image.configs());
      if (later != null) {
        return new SchemaCheck(schemas, target.get(), later, client.access(), payer);
      }
    }
    return demanded == null
        ? null
        : new SchemaCheck(schemas, topic, demanded, client.access(), payer);
  }

  /**
   * @param topic whose subjects have the schemas
   */
  private SchemaCheck(
      TopicSchemas schemas,
      String topic,
      SchemaValidation demanded,
      RequestAccess client,
      String payer) {
    this.schemas = schemas;
    this.client = client;
    this.payer = payer;
    this.keys = side(topic, true, demanded.keys());
    this.values = side(topic, false, demanded.values());
  }

  private @Nullable Side side(String topic, boolean ofKeys, SchemaValidation.Part part) {
    return part.isOn()
        ? new Side(new Payloads(topic, ofKeys, part.subjects()), part.level() == Level.FULL)
        : null;
  }

  /** The keys or the values of the batch. Decides by what is known. */
  private final class Side implements SchemaScan.Rule {
    private final Payloads payloads;

    /** The schemas with which data is read; null if it is not read. */
    private final @Nullable Set<NamedSchema> used;

    /** What the look-ups have found out. */
    private Map<NamedSchema, String> found = Map.of();

    Side(Payloads payloads, boolean isRead) {
      this.payloads = payloads;
      this.used = isRead ? new HashSet<>() : null;
    }

    @Override
    public @Nullable String problem(NamedSchema schema) {
      String known = found.get(schema);
      String problem = known == null ? schemas.problem(payloads, schema, client, payer) : known;
      if (used != null && problem != null && problem.isEmpty()) {
        used.add(schema);
      }
      return problem;
    }
  }

  /**
   * The batch with all that is known.
   *
   * @param validation of the rest
   * @param requireRoom throws if the batch may not begin to wait
   * @param hold charges the client for what the batch keeps while it waits, on any thread
   * @throws Waiting if this has to be called again later
   * @throws BatchRejected if a schema is wrong, or the registry does not respond
   */
  ValidatedBatches validate(
      Function<SchemaScan, ValidatedBatches> validation, Runnable requireRoom, LongConsumer hold) {
    if (result != null) {
      return result.get();
    }
    ValidatedBatches batches;
    try {
      batches = validation.apply(new SchemaScan(keys, values));
    } catch (SchemasNotKnown unknown) {
      if (++rounds > ROUNDS_MAX) {
        throw BatchRejected.withoutSchemas("The batch has too many schemas for one lookup");
      }
      requireRoom.run();
      hold.accept(bytesWaitingWith(unknown.keys(), unknown.values()));
      throw new Waiting(
          CompletableFuture.allOf(find(keys, unknown.keys()), find(values, unknown.values())));
    }
    Set<NamedSchema> ofKeys = keys == null ? null : keys.used;
    Set<NamedSchema> ofValues = values == null ? null : values.used;
    if (ofKeys == null && ofValues == null) {
      return batches;
    }
    requireRoom.run();
    hold.accept(bytesWaitingWith(ofKeys, ofValues));
    throw new Waiting(
        schemas
            .read(batches, ofKeys, ofValues, client, payer)
            .handle((errors, failure) -> {
              if (errors != null && !errors.isEmpty()) {
                hold.accept(HeapSize.of(errors));
              }
              result = resultOf(batches, errors, failure);
              return null;
            }));
  }

  private static long bytesWaitingWith(
      @Nullable Set<NamedSchema> keys, @Nullable Set<NamedSchema> values) {
    long count = (keys == null ? 0L : keys.size()) + (values == null ? 0L : values.size());
    return WAITING_BYTES + SCHEMA_BYTES * count;
  }

  private CompletableFuture<?> find(@Nullable Side side, Set<NamedSchema> unknown) {
    return side == null || unknown.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : schemas
            .find(side.payloads, unknown, client, payer)
            .handle((problems, failure) -> {
              if (problems == null) {
                result =
                    () -> {
                      throw withoutRegistry(failure);
                    };
              } else {
                Map<NamedSchema, String> all = new HashMap<>(side.found);
                all.putAll(problems);
                side.found = all;
              }
              return null;
            })
            .toCompletableFuture();
  }

  private static Supplier<ValidatedBatches> resultOf(
      ValidatedBatches batches, @Nullable List<RecordError> errors, @Nullable Throwable failure) {
    if (errors == null) {
      return () -> {
        throw CompletionCause.ofNullable(failure) instanceof BatchRejected refusal
            ? refusal
            : withoutRegistry(failure);
      };
    }
    return () -> {
      if (!errors.isEmpty()) {
        throw BatchRejected.ofRecords(BatchRejected.Fault.SCHEMAS, errors.size(), errors);
      }
      return batches;
    };
  }

  private static BatchRejected withoutRegistry(@Nullable Throwable failure) {
    Throwable cause = CompletionCause.ofNullable(failure);
    return BatchRejected.withoutSchemas(
        "The schema registry cannot validate the record schemas right now: %s"
            .formatted(cause == null ? "no response" : cause.getMessage()));
  }
}
