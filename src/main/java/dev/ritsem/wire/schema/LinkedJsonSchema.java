package dev.ritsem.wire.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON Schema whose references were resolved.
 *
 * @param targets by each schema with a {@code $ref}, by identity, the schema that this means
 * @param refStandsAlone whether other keywords beside a {@code $ref} mean nothing, as before 2019
 */
record LinkedJsonSchema(JsonNode root, Map<JsonNode, JsonNode> targets, boolean refStandsAlone) {
  /** What the {@code $ref} of a schema means; null if it has none. */
  @Nullable JsonNode target(JsonNode schema) {
    return targets.get(schema);
  }
}
