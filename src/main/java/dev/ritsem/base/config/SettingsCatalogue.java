package dev.ritsem.base.config;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All settings that a node declares, in sections. Two features cannot declare the same name. */
public final class SettingsCatalogue {
  /** What the names of settings of single listeners begin with. */
  public static final String LISTENER_PREFIX = "listener.name.";

  private final List<Section> sections;
  private final Map<String, Setting<?>> byName = new LinkedHashMap<>();

  public SettingsCatalogue(List<Section> sections) {
    this.sections = List.copyOf(sections);
    for (Section section : this.sections) {
      for (Setting<?> setting : section.settings()) {
        if (byName.put(setting.name(), setting) != null) {
          throw new IllegalArgumentException("setting " + setting.name() + " is declared twice");
        }
      }
    }
  }

  /**
   * The settings of one feature.
   *
   * @param title a few words, for a heading
   * @param about what a reader should know before the settings; may be empty
   */
  public record Section(String title, String about, List<Setting<?>> settings) {
    public Section {
      settings = List.copyOf(settings);
    }
  }

  public List<Section> sections() {
    return sections;
  }

  public Collection<Setting<?>> settings() {
    return byName.values();
  }

  /**
   * The setting of this name. The prefix {@code listener.name.<listener>.}, for SASL with a
   * mechanism, selects the setting of one listener.
   */
  public Optional<Setting<?>> find(String name) {
    return Optional.<Setting<?>>ofNullable(byName.get(name)).or(() -> ofListener(name));
  }

  /** Listener names may contain dots, so the longest declared name at the end counts. */
  private Optional<Setting<?>> ofListener(String name) {
    if (!name.startsWith(LISTENER_PREFIX)) {
      return Optional.empty();
    }
    int dot = name.indexOf('.', LISTENER_PREFIX.length());
    while (dot > 0) {
      Setting<?> general = byName.get(name.substring(dot + 1));
      if (general != null && general.isPerListener()) {
        return Optional.of(general.named(name));
      }
      dot = name.indexOf('.', dot + 1);
    }
    return Optional.empty();
  }
}
