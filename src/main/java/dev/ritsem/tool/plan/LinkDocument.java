package dev.ritsem.tool.plan;

import dev.ritsem.base.WireException;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.client.internal.admin.ClusterLinks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** A link in a file. Strimzi has no such resource. */
final class LinkDocument {
  static final String API = "ritsem.dev/";
  static final String KIND = "Link";
  static final String NAME = "linkName";
  static final String FOLLOWING = "following";
  static final String PAUSED = "paused";

  private static final String ALL = ".*";

  private LinkDocument() {}

  static WantedLink read(YamlObject document) {
    YamlObject spec = ResourceReader.spec(document);
    NewLink link =
        new NewLink(
            ResourceReader.name(document, spec, NAME),
            Objects.requireNonNullElse(spec.text("from"), ""),
            Objects.requireNonNullElse(spec.text("profile"), ""),
            Objects.requireNonNullElse(spec.text("topics"), ALL),
            Objects.requireNonNullElse(spec.text("groups"), ALL),
            Objects.requireNonNullElse(spec.text("prefix"), ""),
            Objects.requireNonNullElse(spec.integer("replicas", 1, Short.MAX_VALUE), 0),
            "true".equals(spec.word("access", Set.of("true", "false"))));
    String state = spec.word("state", new TreeSet<>(Set.of(FOLLOWING, PAUSED)));
    spec.rejectOthers();
    try {
      ClusterLinks.definitionOf(link, /* reverses= */ false).validate();
    } catch (WireException e) {
      throw document.problem("spec", "is not a valid link: " + e.getMessage());
    }
    return new WantedLink(link, state == null ? null : state.equals(PAUSED), document.place());
  }

  /** The {@code spec} without the state, and without empty fields. */
  static Map<String, Object> write(NewLink link) {
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("from", link.bootstrapServers());
    spec.put("profile", link.profile());
    spec.put("topics", link.topics());
    spec.put("groups", link.groups());
    spec.put("prefix", link.prefix());
    spec.put("replicas", link.replicationFactor());
    spec.put("access", link.copiesAccess());
    List.of("from", "profile", "prefix").forEach(field -> spec.remove(field, ""));
    spec.remove("replicas", 0);
    spec.remove("access", false);
    return spec;
  }
}
