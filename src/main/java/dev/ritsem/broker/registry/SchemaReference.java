package dev.ritsem.broker.registry;

/**
 * A schema that another one uses.
 *
 * @param name under which the schema uses it: the full name of a type in Avro, the path of an
 *     import in Protobuf, a URI in JSON Schema
 * @param subject where it is registered
 */
public record SchemaReference(String name, String subject, int version) {
  /**
   * The version that is meant.
   *
   * @param context of the schema that has the reference; holds for subjects without their own
   */
  SubjectAndVersion place(String context) {
    SubjectName named = SubjectName.of(subject);
    boolean hasContext = !named.subject().equals(subject);
    return new SubjectAndVersion(
        hasContext ? named.text() : new SubjectName(context, subject).text(), version);
  }
}
