package dev.ritsem.base.config;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node: immutable, checked against their declarations, read once at the start.
 */
public final class Settings {
  private final Map<String, Entry> given;
  private final Map<String, String> texts;

  private Settings(Map<String, Entry> given, Map<String, String> texts) {
    this.given = Map.copyOf(given);
    this.texts = Map.copyOf(texts);
  }

  /** A value with its source. */
  public record Given(String text, String source) {}

  private record Entry(Setting<?> setting, Object value, String source) {}

  /** Nothing given: defaults only. */
  public static Settings defaults() {
    return new Settings(Map.of(), Map.of());
  }

  /**
   * Checks given values against the declared settings.
   *
   * @throws SettingsException naming key, value and source, if a key is not declared or a value not
   *     allowed
   */
  public static Settings of(Collection<Setting<?>> declared, Map<String, Given> given) {
    Map<String, Setting<?>> byName = new LinkedHashMap<>();
    declared.forEach(setting -> byName.put(setting.name(), setting));
    Map<String, Entry> entries = new LinkedHashMap<>();
    given.forEach((name, value) -> {
      Setting<?> setting = byName.get(name);
      if (setting == null) {
        throw new SettingsException(
            // Its value may be a secret under a misspelt name.
            "Unknown setting %s (%s)".formatted(name, value.source()));
      }
      entries.put(
          name, new Entry(setting, setting.read(value.text(), value.source()), value.source()));
    });
    Map<String, String> texts = new LinkedHashMap<>();
    given.forEach((name, value) -> texts.put(name, value.text()));
    return new Settings(entries, texts);
  }

  /** These settings with others, which are not declared: plugins may know them. */
  Settings with(Map<String, String> undeclared) {
    Map<String, String> all = new LinkedHashMap<>(undeclared);
    all.putAll(texts);
    return new Settings(given, all);
  }

  /**
   * These settings with other values for some of them.
   *
   * @param source of the values, for messages
   * @throws SettingsException if a value is not allowed
   */
  public Settings overriddenBy(Map<Setting<?>, String> values, String source) {
    Map<String, Entry> entries = new LinkedHashMap<>(given);
    values.forEach((setting, text) ->
        entries.put(setting.name(), new Entry(setting, setting.read(text, source), source)));
    Map<String, String> all = new LinkedHashMap<>(texts);
    values.forEach((setting, text) -> all.put(setting.name(), text));
    return new Settings(entries, all);
  }

  /** The texts of all settings that have one, for plugins. May contain secrets. */
  public Map<String, String> originals() {
    return texts;
  }

  /**
   * The value that was set, or the default.
   *
   * @throws SettingsException if there is neither
   */
  public <T> T get(Setting<T> setting) {
    T value = find(setting);
    if (value == null) {
      throw new SettingsException(
          "Setting %s is required and has no default; allowed: %s"
              .formatted(setting.name(), setting.range()));
    }
    return value;
  }

  /** Like {@link #get}, for settings that may be absent. */
  public <T> Optional<T> optional(Setting<T> setting) {
    return Optional.ofNullable(find(setting));
  }

  /** The value that was set for one listener, or the general one. */
  public <T> T get(Setting<T> setting, String listener) {
    return optional(setting.forListener(listener)).orElseGet(() -> get(setting));
  }

  /** Whether the setting was given, as opposed to being left at its default. */
  public boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting.name());
  }

  /** The settings that were given, those of single listeners among them. */
  public List<Setting<?>> given() {
    return given.values().stream().<Setting<?>>map(Entry::setting).toList();
  }

  /** Where the value was given; empty if it was not. */
  public Optional<String> source(Setting<?> setting) {
    return Optional.ofNullable(given.get(setting.name())).map(Entry::source);
  }

  // The entry was read by the declaration of that name, and names are unique among declarations.
  @SuppressWarnings("unchecked")
  private <T> @Nullable T find(Setting<T> setting) {
    Entry entry = given.get(setting.name());
    return entry == null ? setting.defaultValue() : (T) entry.value();
  }
}
