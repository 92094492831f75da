package dev.ritsem.broker.registry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.CoordinatorEventFormat;
import dev.ritsem.broker.registry.RegistryEvent.IdsUsed;
import dev.ritsem.broker.registry.RegistryEvent.Respelled;
import dev.ritsem.broker.registry.RegistryEvent.SchemaRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SchemaStored;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryEvent.SettingRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SettingStored;
import dev.ritsem.broker.registry.RegistryEvent.SubjectCleared;
import dev.ritsem.broker.registry.RegistryEvent.SubjectDeleted;
import dev.ritsem.broker.registry.RegistryEvent.SubjectRemoved;
import dev.ritsem.wire.transport.BoundedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The records of {@code _schemas}, as Confluent's registry writes them: keys and values are JSON.
 *
 * <p>A record that makes no sense is logged and skipped, because one bad record must not make all
 * schemas unreadable.
 */
public final class RegistryRecordFormat implements CoordinatorEventFormat<RegistryEvent> {
  /** A schema of the largest size, of whose characters most are escaped. */
  static final int VALUE_BYTES_MAX = 2_500_000;

  /** More than the record of any accepted request has: its references, metadata and rules. */
  private static final int TOKENS_MAX = RegistryCall.TOKENS_MAX + 3 * JsonFragment.LENGTH_MAX;

  /** Made with the first record, because most nodes have no schemas. */
  private static final class Json {
    private static final JsonMapper MAPPER = JsonFragment.mapper(TOKENS_MAX);

    private Json() {}
  }

  private static final String SUBJECT = "subject";
  private static final String VERSION = "version";

  /**
   * Other registries write a NOOP without a value, to find the end of the log, and read none. Here
   * it keeps the ids that must not be used again.
   */
  private static final String LAST_IDS = "lastIds";

  private static final Set<String> KNOWN_FIELDS =
      Set.of(
          SUBJECT,
          VERSION,
          "id",
          "md5",
          "schemaType",
          "references",
          "metadata",
          "ruleSet",
          "schema",
          "deleted");

  /** For records that make no sense. */
  private final BoundedLog log;

  public RegistryRecordFormat(Clock clock) {
    this.log = new BoundedLog(LoggerFactory.getLogger(RegistryRecordFormat.class), clock);
  }

  @Override
  public int valueBytesMax() {
    return VALUE_BYTES_MAX;
  }

  @Override
  public byte[] key(RegistryEvent event) {
    return keyOf(event);
  }

  /** The size of an event's key and value. */
  static long sizeInBytes(RegistryEvent event) {
    byte[] value = valueOf(event);
    return keyOf(event).length + (value == null ? 0L : value.length);
  }

  private static byte[] keyOf(RegistryEvent event) {
    return switch (event) {
      case SchemaStored stored -> schemaKey(stored.schema().subject(), stored.schema().version());
      case SchemaRemoved removed -> schemaKey(removed.subject(), removed.version());
      case SubjectDeleted deleted -> deletionKey(deleted.subject());
      case SubjectRemoved removed -> deletionKey(removed.subject());
      case SubjectCleared cleared -> bytes(key("CLEAR_SUBJECT", cleared.subject()).put("magic", 0));
      case SettingStored stored -> settingKey(stored.kind(), stored.subject());
      case SettingRemoved removed -> settingKey(removed.kind(), removed.subject());
      case Respelled respelled -> respelled.key().getBytes(StandardCharsets.UTF_8);
      default -> bytes(object().put("keytype", "NOOP").put("magic", 0));
    };
  }

  private static byte[] schemaKey(String subject, int version) {
    return bytes(key("SCHEMA", subject).put(VERSION, version).put("magic", 1));
  }

  private static byte[] deletionKey(String subject) {
    return bytes(key("DELETE_SUBJECT", subject).put("magic", 0));
  }

  private static byte[] settingKey(SettingKind kind, String subject) {
    return bytes(key(kind.name(), subject.isEmpty() ? null : subject).put("magic", 0));
  }

  private static ObjectNode key(String type, @Nullable String subject) {
    return object().put("keytype", type).put(SUBJECT, subject);
  }

  @Override
  public byte @Nullable [] value(RegistryEvent event, int bytesMax) {
    return valueOf(event);
  }

  private static byte @Nullable [] valueOf(RegistryEvent event) {
    return switch (event) {
      case SchemaStored stored -> bytes(schema(stored.schema()));
      case SubjectDeleted deleted ->
          bytes(object().put(SUBJECT, deleted.subject()).put(VERSION, deleted.lastVersion()));
      case SubjectCleared cleared -> bytes(object().put(SUBJECT, cleared.subject()));
      case SettingStored stored -> {
        ObjectNode value = object();
        if (!stored.subject().isEmpty()) {
          value.put(SUBJECT, stored.subject());
        }
        stored.fields().forEach((name, field) -> field.putInto(value, name));
        yield bytes(value);
      }
      case Respelled respelled -> valueOf(respelled.event());
      case IdsUsed used -> {
        ObjectNode value = object();
        used.lastIds().forEach(value.putObject(LAST_IDS)::put);
        yield bytes(value);
      }
      default -> null;
    };
  }

  private static ObjectNode schema(SchemaVersion version) {
    SchemaContent content = version.content();
    ObjectNode value =
        object()
            .put(SUBJECT, version.subject())
            .put(VERSION, version.version())
            .put("id", version.id())
            .put("md5", base64(version.guid()));
    if (!content.type().equals(SchemaContent.AVRO)) {
      value.put("schemaType", content.type());
    }
    if (!content.references().isEmpty()) {
      value.set("references", Json.MAPPER.valueToTree(content.references()));
    }
    if (content.metadata() != null) {
      content.metadata().putInto(value, "metadata");
    }
    if (content.ruleSet() != null) {
      content.ruleSet().putInto(value, "ruleSet");
    }
    value.put("schema", content.text()).put("deleted", version.deleted());
    version.more().forEach((name, field) -> field.putInto(value, name));
    return value;
  }

  // Whatever others have written, it must not stop the loading.
  @Override
  public @Nullable RegistryEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
    String keyText = StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    try {
      RegistryEvent event =
          event(Json.MAPPER.readTree(keyText), value == null ? null : tree(value));
      return event == null || !KeySpelling.matters(event) || isOwn(keyText, event)
          ? event
          : new Respelled(keyText, event);
    } catch (IOException | RuntimeException e) {
      log.info(
          "Skipping the schema registry record with key %s: %s"
              .formatted(ClientNames.kept(keyText), ClientNames.kept(String.valueOf(e))));
      return null;
    }
  }

  private boolean isOwn(String key, RegistryEvent event) {
    return key.equals(new String(key(event), StandardCharsets.UTF_8));
  }

  private static @Nullable JsonNode tree(ByteBuffer value) throws IOException {
    // As text, like a request: otherwise the parser's limit for names would count bytes.
    JsonNode tree =
        Json.MAPPER.readTree(StandardCharsets.UTF_8.decode(value.duplicate()).toString());
    return tree.isNull() || tree.isMissingNode() ? null : tree;
  }

  private static @Nullable RegistryEvent event(JsonNode key, @Nullable JsonNode value) {
    String subject = SubjectName.of(key.path(SUBJECT).asText("")).text();
    return switch (key.path("keytype").asText()) {
      case "SCHEMA" -> {
        int version = positive(key, VERSION);
        yield value == null
            ? new SchemaRemoved(subject, version)
            : new SchemaStored(schema(subject, version, value));
      }
      case "DELETE_SUBJECT" ->
          value == null
              ? new SubjectRemoved(subject)
              : new SubjectDeleted(subject, value.path(VERSION).asInt());
      case "CLEAR_SUBJECT" -> value == null ? null : new SubjectCleared(subject);
      case "CONFIG" -> setting(SettingKind.CONFIG, subject, value);
      case "MODE" -> setting(SettingKind.MODE, subject, value);
      case "NOOP" -> new IdsUsed(lastIds(value));
      default -> null;
    };
  }

  private static SchemaVersion schema(String subject, int version, JsonNode value) {
    JsonNode text = value.path("schema");
    if (!text.isTextual()) {
      throw new IllegalArgumentException("it has no schema");
    }
    List<SchemaReference> references = new ArrayList<>();
    for (JsonNode one : value.path("references")) {
      references.add(
          new SchemaReference(
              one.path("name").asText(), one.path(SUBJECT).asText(), one.path(VERSION).asInt()));
    }
    SchemaContent content =
        new SchemaContent(
            value.path("schemaType").asText(SchemaContent.AVRO),
            text.asText(),
            references,
            JsonFragment.ofField(value, "metadata"),
            JsonFragment.ofField(value, "ruleSet"));

    return new SchemaVersion(
        subject,
        version,
        positive(value, "id"),
        guid(value, content),
        content,
        value.path("deleted").asBoolean(),
        fieldsExcept(KNOWN_FIELDS, value));
  }

  private static UUID guid(JsonNode value, SchemaContent content) {
    byte[] md5 = Base64.getDecoder().decode(value.path("md5").asText(""));
    if (md5.length != 2 * Long.BYTES) {
      return content.guid();
    }
    ByteBuffer bytes = ByteBuffer.wrap(md5);
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  private static RegistryEvent setting(SettingKind kind, String subject, @Nullable JsonNode value) {
    if (value == null) {
      return new SettingRemoved(kind, subject);
    }
    return new SettingStored(kind, subject, fieldsExcept(Set.of(SUBJECT), value));
  }

  private static Map<String, Integer> lastIds(@Nullable JsonNode value) {
    Map<String, Integer> last = new HashMap<>();
    if (value != null) {
      value.path(LAST_IDS).properties().forEach(id -> last.put(id.getKey(), id.getValue().asInt()));
    }
    return last;
  }

  private static int positive(JsonNode from, String field) {
    int number = from.path(field).asInt();
    if (number < 1) {
      throw new IllegalArgumentException("its %s is not a positive number".formatted(field));
    }
    return number;
  }

  private static Map<String, JsonFragment> fieldsExcept(Set<String> known, JsonNode object) {
    Map<String, JsonFragment> fields = new TreeMap<>();
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      if (!known.contains(field.getKey())) {
        fields.put(field.getKey(), JsonFragment.of(field.getValue()));
      }
    }
    return fields;
  }

  private static String base64(UUID guid) {
    return Base64.getEncoder()
        .encodeToString(
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(guid.getMostSignificantBits())
                .putLong(guid.getLeastSignificantBits())
                .array());
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static byte[] bytes(ObjectNode json) {
    try {
      return Json.MAPPER.writeValueAsBytes(json);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize a JSON tree", e);
    }
  }

  @Override
  public String entityId(RegistryEvent event) {
    return RegistryStateMachine.ENTITY;
  }
}
