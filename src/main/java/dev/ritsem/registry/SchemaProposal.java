package dev.ritsem.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.schema.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A schema that a client has sent. Fields that Ritsem does not know are ignored, because newer
 * clients send more of them.
 *
 * @param subject with its context
 * @param content with the text as it was sent
 * @param id that another registry has given it; 0 for none
 * @param version the same
 */
record SchemaProposal(String subject, SchemaContent content, int id, int version) {
  static SchemaProposal of(RegistrySession session) {
    String subject = session.call().subject();
    JsonNode body = session.call().json();
    JsonNode text = body.path("schema");
    if (!text.isTextual()) {
      throw RegistryFault.badSchema("the field 'schema' must have its text");
    }
    return new SchemaProposal(
        subject,
        new SchemaContent(
            body.path("schemaType").asText(SchemaContent.AVRO),
            text.asText(),
            references(session, subject, body.path("references")),
            given(body, "metadata"),
            given(body, "ruleSet")),
        Math.max(0, body.path("id").asInt()),
        Math.max(0, body.path("version").asInt()));
  }

  private static List<SchemaReference> references(
      RegistrySession session, String subject, JsonNode given) {
    List<SchemaReference> references = new ArrayList<>();
    String context = SubjectName.of(subject).context();
    for (JsonNode one : given) {
      String name = one.path("name").asText("");
      String used = one.path("subject").asText("");
      if (name.isEmpty() || used.isEmpty()) {
        throw RegistryFault.badSchema("each reference needs a name, a subject and a version");
      }
      SchemaReference reference = new SchemaReference(name, used, one.path("version").asInt(-1));
      Place place = reference.place(context);
      session.rights().requireRead(place.subject());
      references.add(
          reference.version() == SchemaControl.LATEST
              ? new SchemaReference(name, used, latest(session, place.subject()))
              : reference);
    }
    return references;
  }

  private static int latest(RegistrySession session, String subject) {
    Subject found = session.state().subject(subject);
    return found == null
        ? SchemaControl.LATEST
        : found.latest(false).map(SchemaVersion::version).orElse(SchemaControl.LATEST);
  }

  private static @Nullable JsonFragment given(JsonNode body, String field) {
    JsonFragment value = JsonFragment.ofField(body, field);
    if (value != null && value.json().length() > JsonFragment.LENGTH_MAX) {
      throw RegistryFault.tooLarge(
          "'%s' has more than %,d characters.".formatted(field, JsonFragment.LENGTH_MAX));
    }
    return value;
  }

  ParsedSchema read(RegistryState state) {
    return new SchemaReader(state).read(SubjectName.of(subject).context(), content);
  }

  /** The content in the form in which it is stored and compared. */
  SchemaContent stored(ParsedSchema parsed, boolean normalize) {
    return new SchemaContent(
        parsed.type().name(),
        normalize ? parsed.normalizedText() : parsed.canonicalText(),
        content.references(),
        content.metadata(),
        content.ruleSet());
  }
}
