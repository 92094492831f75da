package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.SchemaLimitException;
import dev.ritsem.wire.schema.SchemaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    JsonFragment metadata = JsonFragment.ofField(body, "metadata");
    JsonFragment ruleSet = JsonFragment.ofField(body, "ruleSet");
    SchemaContent content;
    if (text.isTextual()) {
      content =
          new SchemaContent(
              body.path("schemaType").asText(SchemaContent.AVRO),
              text.asText(),
              references(session, subject, body.path("references")),
              metadata,
              ruleSet);
    } else {
      // A client that changes only metadata or rules leaves the schema out.
      SchemaContent latest =
          Optional.ofNullable(session.state().subject(subject))
              .filter(found ->
                  (metadata != null || ruleSet != null) && session.permissions().mayRead(subject))
              .flatMap(found -> found.latest(false))
              .orElseThrow(() ->
                  RegistryException.badSchema("the 'schema' field must contain the schema text"))
              .content();
      content =
          new SchemaContent(latest.type(), latest.text(), latest.references(), metadata, ruleSet);
    }
    return new SchemaProposal(
        subject,
        content,
        Math.max(0, body.path("id").asInt()),
        Math.max(0, body.path("version").asInt()));
  }

  private static List<SchemaReference> references(
      RegistrySession session, String subject, JsonNode given) {
    if (given.size() > SchemaType.REFERENCES_MAX) {
      throw RegistryException.badSchema(
          "it has more than %s references".formatted(SchemaType.REFERENCES_MAX));
    }
    List<SchemaReference> references = new ArrayList<>();
    String context = SubjectName.of(subject).context();
    for (JsonNode one : given) {
      String name = one.path("name").asText("");
      String used = one.path("subject").asText("");
      if (name.isEmpty() || used.isEmpty()) {
        throw RegistryException.badSchema("each reference needs a name, a subject and a version");
      }
      SchemaReference reference = new SchemaReference(name, used, one.path("version").asInt(-1));
      SubjectAndVersion place = reference.place(context);
      session.permissions().requireRead(place.subject());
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

  /** The same with the metadata and rules that it would get as a new version. */
  SchemaProposal completed(SubjectRules rules) {
    DataContract contract =
        new DataContract(content.metadata(), content.ruleSet()).completed(rules);
    return new SchemaProposal(
        subject,
        new SchemaContent(
            content.type(),
            content.text(),
            content.references(),
            contract.metadata(),
            contract.ruleSet()),
        id,
        version);
  }

  ParsedSchema read(SchemaReader reader) {
    return reader.readProposed(SubjectName.of(subject).context(), content);
  }

  /** The content in the form in which it is stored and compared. */
  SchemaContent stored(ParsedSchema parsed, boolean normalize) {
    try {
      return new SchemaContent(
          parsed.type().name(),
          normalize ? parsed.normalizedText() : parsed.canonicalText(),
          content.references(),
          content.metadata(),
          content.ruleSet());
    } catch (SchemaLimitException e) {
      throw RegistryException.badSchema(String.valueOf(e.getMessage()));
    }
  }
}
