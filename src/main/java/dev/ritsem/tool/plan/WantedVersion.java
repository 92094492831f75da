package dev.ritsem.tool.plan;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/**
 * A schema of a subject.
 *
 * @param number by which references in the files name it, whichever version it is in the registry;
 *     null if they name versions of the registry
 * @param body with {@code schema}, {@code schemaType} and {@code references}, as the registry's API
 *     has them
 */
public record WantedVersion(String subject, @Nullable Integer number, JsonNode body) {
  /** The subject of one of its references. Without a context, it is in that of this subject. */
  String subjectOf(JsonNode reference) {
    return inContextOf(subject, reference.path("subject").asText());
  }

  static String inContextOf(String user, String used) {
    if (used.startsWith(":.")) {
      return used.startsWith(":.:") ? used.substring(":.:".length()) : used;
    }
    return user.startsWith(":.") ? user.substring(0, user.indexOf(':', 1) + 1) + used : used;
  }
}
