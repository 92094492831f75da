package dev.ritsem.broker.registry;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.schema.InvalidSchemaException;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.ReferencedSchema;
import dev.ritsem.wire.schema.SchemaType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads schemas with those that they use. May take long, so it does not run on an event loop.
 *
 * @param state has the schemas that are used
 * @param memory is charged with one proposed and one stored schema at a time
 */
record SchemaReader(RegistryState state, PeakMemory memory) {
  /**
   * Reads a stored schema.
   *
   * @param context of its subject
   * @throws RegistryException if it is not valid
   */
  ParsedSchema read(String context, SchemaContent content) {
    return read(context, content, PeakMemory.Buffer.OTHER_SCHEMA);
  }

  /** The same for the schema that a client has sent. */
  ParsedSchema readProposed(String context, SchemaContent content) {
    return read(context, content, PeakMemory.Buffer.SCHEMA);
  }

  private ParsedSchema read(String context, SchemaContent content, PeakMemory.Buffer kind) {
    SchemaType type =
        Stream.of(SchemaType.values())
            .filter(one -> one.name().equals(LetterCase.upper(content.type())))
            .findFirst()
            .orElseThrow(() ->
                RegistryException.badSchema(
                    "its type '%s' is not one of %s"
                        .formatted(content.type(), List.of(SchemaType.values()))));
    List<ReferencedSchema> references = references(context, content);
    try {
      return type.parse(content.text(), references, memory, kind);
    } catch (InvalidSchemaException e) {
      throw RegistryException.badSchema(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Checks the memory of a schema that is about to be registered.
   *
   * @throws RegistryException if it takes too much
   */
  void checkWeight(String context, SchemaContent content, ParsedSchema parsed) {
    try {
      parsed.type().checkWeight(parsed, content.text(), references(context, content));
    } catch (InvalidSchemaException e) {
      throw RegistryException.badSchema(String.valueOf(e.getMessage()));
    }
  }

  /**
   * All schemas that one uses; each comes after those that it uses itself.
   *
   * @throws RegistryException if one is missing
   */
  List<ReferencedSchema> references(String context, SchemaContent content) {
    References references = new References();
    references.add(context, content);
    return references.texts;
  }

  ParsedSchema read(SchemaVersion version) {
    return read(SubjectName.of(version.subject()).context(), version.content());
  }

  private final class References {
    private final Set<String> begun = new HashSet<>();
    private final List<ReferencedSchema> texts = new ArrayList<>();
    private long length;

    void add(String context, SchemaContent user) {
      for (SchemaReference reference : user.references()) {
        if (!begun.add(reference.name())) {
          continue;
        }
        SubjectAndVersion place = reference.place(context);
        SchemaVersion used = state.version(place.subject(), place.version());
        if (used == null) {
          throw RegistryException.badSchema(
              "it refers to version %s of subject '%s', which does not exist"
                  .formatted(place.version(), place.subject()));
        }
        if (begun.size() > SchemaType.REFERENCES_MAX) {
          throw RegistryException.badSchema(
              String.format(
                  Locale.ROOT, "it references more than %,d schemas", SchemaType.REFERENCES_MAX));
        }
        length += used.content().text().length();
        if (length > SchemaType.TOTAL_LENGTH_MAX) {
          throw RegistryException.badSchema(
              String.format(
                  Locale.ROOT,
                  "its references exceed %,d characters",
                  SchemaType.TOTAL_LENGTH_MAX));
        }
        add(SubjectName.of(place.subject()).context(), used.content());
        texts.add(new ReferencedSchema(reference.name(), used.content().text()));
      }
    }
  }
}
