package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryEvent.SettingRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SettingStored;
import dev.ritsem.broker.registry.RegistryState.Setting;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Decides about configs and modes, of a subject or, with an empty name, of all subjects. */
final class SettingControl {
  /** The name of the level in requests; in responses and records it is another. */
  static final String REQUESTED_LEVEL = "compatibility";

  private SettingControl() {}

  /**
   * Changes some fields of a config.
   *
   * @param fields an object, in which null removes a field
   */
  static RegistryDecision<JsonFragment> setConfig(
      RegistryState state, String subject, JsonFragment fields, RegistryMemoryLimit limit) {
    new SubjectRules(state, subject).requireChanges();
    Setting before = state.configs().get(subject);
    Map<String, JsonFragment> merged = new TreeMap<>(before == null ? Map.of() : before.fields());
    for (Map.Entry<String, JsonNode> field : fields.tree().properties()) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      boolean isLevel = name.equals(REQUESTED_LEVEL) || name.equals(SubjectRules.LEVEL);
      String stored = isLevel ? SubjectRules.LEVEL : name;
      if (value.isNull()) {
        merged.remove(stored);
      } else if (isLevel) {
        merged.put(stored, JsonFragment.ofText(SubjectRules.level(value.asText()).name()));
      } else if (stored.equals(SubjectRules.POLICY)) {
        merged.put(stored, JsonFragment.ofText(SubjectRules.policy(value.asText()).name()));
      } else {
        merged.put(stored, JsonFragment.of(value));
      }
    }
    merged.remove(RegistryMemoryLimit.OWNER);
    if (merged.entrySet().stream()
            .mapToLong(field -> field.getKey().length() + field.getValue().json().length())
            .sum()
        > JsonFragment.LENGTH_MAX) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT, "A config must not exceed %,d characters.", JsonFragment.LENGTH_MAX));
    }
    return new RegistryDecision<>(
        List.of(stored(state, SettingKind.CONFIG, subject, merged, limit)), fields);
  }

  /**
   * A setting belongs to the user that has changed it last. What holds for all subjects has no
   * owner and can always be changed, also in a full registry.
   */
  private static SettingStored stored(
      RegistryState state,
      SettingKind kind,
      String subject,
      Map<String, JsonFragment> fields,
      RegistryMemoryLimit limit) {
    if (subject.isEmpty()) {
      return new SettingStored(kind, subject, fields);
    }
    Map<String, JsonFragment> owned = new TreeMap<>(fields);
    owned.put(RegistryMemoryLimit.OWNER, limit.owner());
    Setting before = state.settings(kind).get(subject);
    long more =
        new Setting(subject, owned).sizeInBytes() - (before == null ? 0 : before.sizeInBytes());
    if (more > 0) {
      limit.require(state, more);
    }
    return new SettingStored(kind, subject, owned);
  }

  /**
   * Changes a mode.
   *
   * @param force also if there are schemas, whose ids could collide with imported ones
   */
  static RegistryDecision<RegistryMode> setMode(
      RegistryState state,
      String subject,
      RegistryMode mode,
      boolean force,
      RegistryMemoryLimit limit) {
    boolean hasSchemas =
        state.subjects().values().stream()
            .filter(one -> covers(subject, one.name()))
            .anyMatch(one -> !one.isDeleted());
    if (mode == RegistryMode.IMPORT && hasSchemas && !force) {
      throw RegistryException.notPermitted(
          "Cannot switch to IMPORT mode while schemas exist, because ids could collide;"
              + " use force=true to override.");
    }
    Map<String, JsonFragment> fields = Map.of(SubjectRules.MODE, JsonFragment.ofText(mode.name()));
    return new RegistryDecision<>(
        List.of(stored(state, SettingKind.MODE, subject, fields, limit)), mode);
  }

  /** Whether a setting with the first name holds for the second. */
  private static boolean covers(String setting, String subject) {
    return setting.isEmpty()
        || setting.equals(subject)
        || setting.equals(SubjectName.of(subject).ofContext().text());
  }

  /**
   * Removes a config or mode.
   *
   * @return its fields
   * @throws RegistryException if the subject has none; all subjects have the default then
   */
  static RegistryDecision<Map<String, JsonFragment>> remove(
      RegistryState state, SettingKind kind, String subject) {
    Setting before = state.settings(kind).get(subject);
    if (before == null) {
      if (subject.isEmpty()) {
        return RegistryDecision.of(Map.of());
      }
      throw kind == SettingKind.CONFIG
          ? RegistryException.noConfig(subject)
          : RegistryException.noMode(subject);
    }
    return new RegistryDecision<>(List.of(new SettingRemoved(kind, subject)), before.fields());
  }

  /**
   * Removes the settings of a context.
   *
   * @throws RegistryException if it has subjects
   */
  static RegistryDecision<Boolean> removeContext(RegistryState state, String context) {
    String name = new SubjectName(context, "").text();
    if (name.isEmpty() || state.ids(context).byId().size() > 0) {
      throw RegistryException.notPermitted(
          "Context '%s' still has subjects: permanently delete them first.".formatted(context));
    }
    return new RegistryDecision<>(
        Stream.of(SettingKind.values())
            .filter(kind -> state.settings(kind).get(name) != null)
            .<RegistryEvent>map(kind -> new SettingRemoved(kind, name))
            .toList(),
        true);
  }
}
