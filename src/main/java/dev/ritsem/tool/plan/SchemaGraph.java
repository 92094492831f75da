package dev.ritsem.tool.plan;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The schemas of the files, and which of them must be registered before which. */
final class SchemaGraph {
  private final Map<String, WantedSchema> subjects;
  private final Map<WantedVersion, Integer> depths = new HashMap<>();

  SchemaGraph(Map<String, WantedSchema> subjects) {
    this.subjects = subjects;
  }

  /** The version of the files that has the number in a reference; empty if none has it. */
  Optional<WantedVersion> numbered(WantedVersion user, JsonNode reference) {
    return versions(user.subjectOf(reference)).stream()
        .filter(one -> Objects.equals(one.number(), reference.path("version").asInt()))
        .findFirst();
  }

  /** What a version may refer to among those of the files. */
  List<WantedVersion> used(WantedVersion user) {
    List<WantedVersion> used = new ArrayList<>();
    for (JsonNode reference : user.body().path("references")) {
      // A number of the registry may be the one that a schema without a number is about to get.
      numbered(user, reference)
          .or(() ->
              versions(user.subjectOf(reference)).stream()
                  .filter(one -> one.number() == null && !one.equals(user))
                  .findFirst())
          .ifPresent(used::add);
    }
    return used;
  }

  /** A number that is higher than those of the versions before this one, and of those it uses. */
  int depth(WantedVersion version) {
    // A cycle ends here; the registry refuses it.
    Integer known = depths.putIfAbsent(version, 0);
    if (known != null) {
      return known;
    }
    List<WantedVersion> before = used(version);
    List<WantedVersion> siblings = versions(version.subject());
    before.addAll(siblings.subList(0, siblings.indexOf(version)));
    int depth = 0;
    for (WantedVersion one : before) {
      depth = Math.max(depth, 1 + depth(one));
    }
    depths.put(version, depth);
    return depth;
  }

  private List<WantedVersion> versions(String subject) {
    WantedSchema schema = subjects.get(subject);
    return schema == null ? List.of() : schema.versions();
  }
}
