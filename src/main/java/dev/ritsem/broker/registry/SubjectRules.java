package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.schema.CompatibilityLevel;
import dev.ritsem.wire.schema.CompatibilityPolicy;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a subject: its own, else those of its context, else those for all subjects.
 *
 * @param subject with its context
 */
record SubjectRules(RegistryState state, String subject) {
  static final String LEVEL = "compatibilityLevel";
  static final String MODE = "mode";
  static final String POLICY = "compatibilityPolicy";
  private static final String GROUP = "compatibilityGroup";

  /**
   * What a new version has to be compatible with.
   *
   * @param versions oldest first
   */
  record Comparison(
      CompatibilityLevel level, CompatibilityPolicy policy, List<SchemaVersion> versions) {}

  /** The value in force of a field; empty if it is not set. */
  Optional<JsonNode> value(SettingKind kind, String field) {
    return Stream.of(subject, SubjectName.of(subject).ofContext().text(), "")
        .map(state.settings(kind)::get)
        .filter(Objects::nonNull)
        .map(setting -> setting.fields().get(field))
        .filter(Objects::nonNull)
        .map(JsonFragment::tree)
        .filter(value -> !value.isNull())
        .findFirst();
  }

  CompatibilityLevel level() {
    return value(SettingKind.CONFIG, LEVEL)
        .map(value -> level(value.asText()))
        .orElse(CompatibilityLevel.BACKWARD);
  }

  /**
   * Reads a level; clients may write it in lower case.
   *
   * @throws RegistryException if there is none with this name
   */
  static CompatibilityLevel level(String text) {
    return Stream.of(CompatibilityLevel.values())
        .filter(level -> level.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(() -> RegistryException.badLevel(text));
  }

  CompatibilityPolicy policy() {
    return value(SettingKind.CONFIG, POLICY)
        .map(value -> policy(value.asText()))
        .orElse(CompatibilityPolicy.STRICT);
  }

  /**
   * Reads a policy; clients may write it in lower case.
   *
   * @throws RegistryException if there is none with this name
   */
  static CompatibilityPolicy policy(String text) {
    return Stream.of(CompatibilityPolicy.values())
        .filter(policy -> policy.name().equalsIgnoreCase(text))
        .findFirst()
        .orElseThrow(() -> RegistryException.badPolicy(text));
  }

  /**
   * Whether texts are compared without what has no meaning, also if a client does not ask for it.
   */
  boolean normalizes() {
    return value(SettingKind.CONFIG, "normalize").map(JsonNode::asBoolean).orElse(false);
  }

  RegistryMode mode() {
    RegistryMode global = new SubjectRules(state, "").ownMode();
    return global == RegistryMode.READONLY_OVERRIDE ? global : ownMode();
  }

  private RegistryMode ownMode() {
    return value(SettingKind.MODE, MODE)
        .map(JsonNode::asText)
        .map(RegistryMode::of)
        .orElse(RegistryMode.READWRITE);
  }

  /**
   * Rejects changes of a subject that is read-only.
   *
   * @throws RegistryException then
   */
  void requireChanges() {
    if (!mode().allowsChanges()) {
      throw RegistryException.notPermitted(
          "Subject '%s' is in %s mode.".formatted(subject, mode()));
    }
  }

  /** What a new version with these metadata has to be compatible with. */
  Comparison comparison(@Nullable JsonFragment metadata) {
    return comparison(level(), metadata);
  }

  /** The same if the subject had another level. */
  Comparison comparison(CompatibilityLevel level, @Nullable JsonFragment metadata) {
    Subject versions = state.subject(subject);
    String group = value(SettingKind.CONFIG, GROUP).map(JsonNode::asText).orElse("");
    String wanted = property(metadata, group);
    List<SchemaVersion> live =
        versions == null || level == CompatibilityLevel.NONE
            ? List.of()
            : versions.live().stream()
                .filter(one ->
                    group.isEmpty() || property(one.content().metadata(), group).equals(wanted))
                .toList();
    return new Comparison(
        level,
        policy(),
        level.isTransitive() || live.isEmpty() ? live : live.subList(live.size() - 1, live.size()));
  }

  /** A property of a schema's metadata; empty if it has none. */
  private static String property(@Nullable JsonFragment metadata, String name) {
    return metadata == null ? "" : metadata.textAt("properties", name);
  }
}
