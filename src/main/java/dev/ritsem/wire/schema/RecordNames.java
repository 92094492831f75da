package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.ritsem.base.limit.TaskAttempt;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The full names that records of a schema can have. Serialisers with a {@code RecordNameStrategy}
 * register the schema in a subject of that name.
 */
public final class RecordNames {
  private static final String NAME = "name";
  private static final String NAMESPACE = "namespace";
  private static final String TITLE = "title";
  private static final Set<String> NAMING = Set.of(NAME, NAMESPACE, TITLE);

  private static final JsonFactory JSON = UntrustedJson.factory().build();

  private RecordNames() {}

  /**
   * The names of a schema.
   *
   * @param text in its canonical form; one of a client must have passed {@link
   *     SchemaType#checkSize}
   * @return in the order of the text; empty if the schema has none, as an Avro schema without a
   *     record. A view: a copy of all names can take 10 MB
   */
  public static List<String> of(SchemaType type, String text) {
    TaskAttempt.leaveQuickThreadsFor((long) text.length() * SchemaCache.BYTES_PER_CHARACTER);
    try {
      return switch (type) {
        case AVRO -> ofAvro(members(text));
        case JSON -> {
          String title = members(text).get(TITLE);
          yield title == null ? List.of() : List.of(title);
        }
        case PROTOBUF -> ProtobufMessageNames.of(text);
      };
    } catch (IOException | InvalidSchemaException e) {
      // Records with such a schema cannot be read, and so have no names.
      return List.of();
    }
  }

  private static List<String> ofAvro(Map<String, String> members) {
    String name = members.get(NAME);
    String namespace = members.getOrDefault(NAMESPACE, "");
    return name == null
        ? List.of()
        : List.of(name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name);
  }

  /** The strings that name an object, without those of inner objects. */
  private static Map<String, String> members(String text) throws IOException {
    Map<String, String> members = new HashMap<>();
    try (JsonParser json = JSON.createParser(text)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        return members;
      }
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        if (json.nextToken() == JsonToken.VALUE_STRING && NAMING.contains(name)) {
          members.put(name, json.getText());
        } else {
          json.skipChildren();
        }
      }
    }
    return members;
  }
}
