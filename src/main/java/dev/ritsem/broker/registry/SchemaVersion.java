package dev.ritsem.broker.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A version of a subject.
 *
 * @param subject the whole name, with its context
 * @param version counts from 1
 * @param id of the content, in the subject's context
 * @param guid as its record has it, because other registries compute it differently for schemas
 *     with rules
 * @param deleted whether it is only kept to read old records
 * @param more further fields of its record: its owner, and those that Ritsem does not know
 */
public record SchemaVersion(
    String subject,
    int version,
    int id,
    UUID guid,
    SchemaContent content,
    boolean deleted,
    Map<String, JsonFragment> more) {
  public SchemaVersion {
    more = Collections.unmodifiableMap(new TreeMap<>(more));
  }

  SchemaVersion asDeleted() {
    return new SchemaVersion(subject, version, id, guid, content, true, more);
  }

  SchemaVersion with(SchemaContent same) {
    return new SchemaVersion(subject, version, id, guid, same, deleted, more);
  }

  SubjectAndVersion place() {
    return new SubjectAndVersion(subject, version);
  }

  /** Whether this refers to one of the versions. */
  boolean usesOneOf(Set<SubjectAndVersion> others) {
    return used().anyMatch(others::contains);
  }

  /** The versions that this refers to. */
  Stream<SubjectAndVersion> used() {
    String context = SubjectName.of(subject).context();
    return content.references().stream().map(reference -> reference.place(context));
  }
}
