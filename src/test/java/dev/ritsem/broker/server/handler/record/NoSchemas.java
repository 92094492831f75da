package dev.ritsem.broker.server.handler.record;

import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.record.NamedSchema;
import dev.ritsem.wire.record.RecordError;
import dev.ritsem.wire.record.ValidatedBatches;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** For topics that demand no schemas. */
enum NoSchemas implements TopicSchemas {
  INSTANCE;

  @Override
  public @Nullable String problem(
      Payloads payloads, NamedSchema schema, RequestAccess client, String payer) {
    throw new AssertionError("no topic demands schemas");
  }

  @Override
  public CompletionStage<Map<NamedSchema, String>> find(
      Payloads payloads, Set<NamedSchema> schemas, RequestAccess client, String payer) {
    throw new AssertionError("no topic demands schemas");
  }

  @Override
  public CompletionStage<List<RecordError>> read(
      ValidatedBatches batches,
      @Nullable Set<NamedSchema> keys,
      @Nullable Set<NamedSchema> values,
      RequestAccess client,
      String payer) {
    throw new AssertionError("no topic demands schemas");
  }
}
