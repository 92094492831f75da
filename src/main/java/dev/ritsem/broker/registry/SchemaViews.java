package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.broker.registry.SchemaIds.Registered;
import dev.ritsem.wire.schema.UntrustedJson;
import java.util.UUID;

/** Schemas in the two forms that clients get. */
final class SchemaViews {
  private static final JsonMapper JSON = UntrustedJson.mapper().build();

  private SchemaViews() {}

  /** A version of a subject. */
  static ObjectNode version(SchemaVersion version, String text) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("subject", version.subject())
            .put("version", version.version())
            .put("id", version.id());
    addContent(view, version.guid(), version.content(), text);
    if (version.deleted()) {
      view.put("deleted", true);
    }
    return view;
  }

  /** What an id stands for. */
  static ObjectNode content(Registered registered, String text) {
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    addContent(view, registered.guid(), registered.content(), text);
    return view;
  }

  /** The type is left out for Avro, because old clients do not know it. */
  private static void addContent(ObjectNode view, UUID guid, SchemaContent content, String text) {
    view.put("guid", guid.toString());
    if (!content.type().equals(SchemaContent.AVRO)) {
      view.put("schemaType", content.type());
    }
    if (!content.references().isEmpty()) {
      view.set("references", JSON.valueToTree(content.references()));
    }
    if (content.metadata() != null) {
      content.metadata().putInto(view, "metadata");
    }
    if (content.ruleSet() != null) {
      content.ruleSet().putInto(view, "ruleSet");
    }
    view.put("schema", text);
  }
}
