package dev.ritsem.tool.plan;

import dev.ritsem.client.internal.connect.Secrets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A connector in a file: Strimzi's KafkaConnector, or the JSON that Connect's REST API takes. */
final class ConnectorDocument {
  static final String KIND = "KafkaConnector";

  static final String NAME = "name";
  private static final String CLASS = "connector.class";
  private static final String TASKS = "tasks.max";
  private static final String CONFIG = "config";
  private static final Set<String> STATES = new TreeSet<>(WantedConnector.State.BY_TEXT.keySet());

  private ConnectorDocument() {}

  /** Whether a document is Connect's JSON: the name and the config, or the settings alone. */
  static boolean isPlain(YamlObject document) {
    return !document.has("kind") && (document.isObject(CONFIG) || document.has(CLASS));
  }

  /** Reads Connect's JSON. */
  static WantedConnector plain(YamlObject document) {
    String name = document.required(NAME);
    YamlObject config = document.object(CONFIG);
    SortedMap<String, String> settings = settings(config == null ? document : config, name);
    if (config != null) {
      config.required(CLASS);
      document.rejectOthers("initial_state", "tasks", "type");
    }
    return new WantedConnector(name, settings, null, document.place());
  }

  /** Reads a KafkaConnector. */
  static WantedConnector strimzi(YamlObject document) {
    YamlObject spec = ResourceReader.spec(document);
    String name = ResourceReader.name(document, spec, NAME);
    YamlObject config = spec.object(CONFIG);
    SortedMap<String, String> settings = config == null ? new TreeMap<>() : settings(config, name);
    settings.put(NAME, name);
    settings.put(CLASS, spec.required("class"));
    Integer tasks = spec.integer("tasksMax", 1, Integer.MAX_VALUE);
    if (tasks != null) {
      settings.put(TASKS, tasks.toString());
    }
    WantedConnector.State state = state(spec);
    // Failed connectors are started again without being asked.
    spec.rejectOthers("autoRestart", "version", "listOffsets", "alterOffsets");
    return new WantedConnector(name, settings, state, document.place());
  }

  private static WantedConnector.@Nullable State state(YamlObject spec) {
    // The field before "state".
    if ("true".equals(spec.word("pause", Set.of("true", "false")))) {
      return WantedConnector.State.PAUSED;
    }
    String state = spec.word("state", STATES);
    return state == null ? null : WantedConnector.State.BY_TEXT.get(state);
  }

  private static SortedMap<String, String> settings(YamlObject config, String name) {
    SortedMap<String, String> settings = new TreeMap<>();
    for (String field : config.names()) {
      settings.put(field, config.listed(field));
    }
    settings.put(NAME, name);
    return settings;
  }

  /**
   * The {@code spec} of a connector.
   *
   * @param secrets settings that it does not have, because they do not belong in files
   */
  record Written(Map<String, Object> spec, List<String> secrets) {}

  static Written write(PresentConnector connector) {
    Map<String, Object> spec = new LinkedHashMap<>();
    SortedMap<String, String> config = new TreeMap<>(connector.config());
    config.remove(NAME);
    spec.put("class", config.remove(CLASS));
    String tasks = config.remove(TASKS);
    if (tasks != null) {
      spec.put("tasksMax", Integer.valueOf(tasks));
    }
    spec.put("state", connector.state().text());
    List<String> secrets =
        config.entrySet().stream()
            .filter(setting -> Secrets.isSecret(setting.getKey(), setting.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    config.keySet().removeAll(secrets);
    spec.put(CONFIG, config);
    return new Written(spec, secrets);
  }
}
