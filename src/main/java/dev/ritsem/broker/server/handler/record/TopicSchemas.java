package dev.ritsem.broker.server.handler.record;

import dev.ritsem.broker.log.config.SchemaValidation.Subjects;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The schemas that records of topics may have. Thread-safe; does not block. */
public interface TopicSchemas {
  /** The keys or the values of a topic, and the subjects that have their schemas. */
  record Payloads(String topic, boolean areKeys, Subjects subjects)
      implements Comparable<Payloads> {
    private static final Comparator<Payloads> ORDER =
        Comparator.comparing(Payloads::topic)
            .thenComparing(Payloads::areKeys)
            .thenComparing(Payloads::subjects);

    @Override
    public int compareTo(Payloads other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * What is wrong with a schema; empty if it may be used; null if it has to be looked up.
   *
   * @param client whose records have it
   * @param payer in whose turn it is looked up again
   */
  @Nullable String problem(
      Payloads payloads, NamedSchema schema, RequestAccess client, String payer);

  /**
   * Looks schemas up.
   *
   * @param client whose records have them
   * @param payer in whose turn they are looked up
   * @return what is wrong with each; fails if the registry does not respond in time
   */
  CompletionStage<Map<NamedSchema, String>> find(
      Payloads payloads, Set<NamedSchema> schemas, RequestAccess client, String payer);

  /**
   * Reads the data of all records with their schemas.
   *
   * @param keys the schemas of the keys; null if keys are not read
   * @param values the schemas of the values; null if values are not read
   * @param payer in whose turn they are read; another node writes for many users
   * @return the records that cannot be read; fails as {@link #find} does, or with {@link
   *     dev.ritsem.wire.record.BatchRejected}
   */
  CompletionStage<List<RecordError>> read(
      ValidatedBatches batches,
      @Nullable Set<NamedSchema> keys,
      @Nullable Set<NamedSchema> values,
      RequestAccess client,
      String payer);
}
