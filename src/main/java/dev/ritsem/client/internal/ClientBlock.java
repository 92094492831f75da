package dev.ritsem.client.internal;

import akka.actor.ClassicActorSystemProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import dev.ritsem.base.config.HoconFile;
import dev.ritsem.base.config.NearestName;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.settings.StateKeys;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The {@code ritsem.client} block of an application's configuration. A top-level setting applies to
 * every client that has it, and a section such as {@code producer} overrides it for one kind of
 * client. There is no reference.conf, because the declarations already contain the defaults.
 */
public final class ClientBlock {
  private static final String PATH = "ritsem.client";
  private static final String PREFIX = PATH + ".";
  private static final Set<String> SECTIONS =
      Set.of("producer", "consumer", "admin", "committer", "stateful");

  private static final Map<String, Setting<?>> TOP_LEVEL =
      byKey(
          Stream.of(ProducerKeys.ALL, ConsumerKeys.ALL, AdminKeys.ALL, StateKeys.ALL)
              .flatMap(List::stream)
              .toList());

  private ClientBlock() {}

  /** Returns the block of an actor system, which is empty if the application has none. */
  public static Config of(ClassicActorSystemProvider system) {
    Config application = system.classicSystem().settings().config();
    return application.hasPath(PATH) ? application.getConfig(PATH) : ConfigFactory.empty();
  }

  /**
   * Reads one section on top of the top-level settings.
   *
   * @param declared the settings that the section may contain
   * @throws SettingsException if a name is unknown or a value is invalid
   */
  public static Settings read(Config block, String section, List<Setting<?>> declared) {
    return Settings.of(declared, values(block, section, declared));
  }

  static Map<String, Settings.Given> values(
      Config block, String section, List<Setting<?>> declared) {
    Map<String, Setting<?>> known = byKey(declared);
    Map<String, Settings.Given> values = new TreeMap<>();
    flatten(block)
        .forEach((path, value) -> {
          boolean inSection = path.startsWith(section + ".");
          if (!inSection && SECTIONS.stream().anyMatch(other -> path.startsWith(other + "."))) {
            return;
          }
          String key = inSection ? path.substring(section.length() + 1) : path;
          Setting<?> setting = known.get(key);
          if (setting == null) {
            checkIgnorable(path, key, value, (inSection ? known : TOP_LEVEL).keySet());
          } else if (inSection) {
            values.put(setting.name(), value);
          } else {
            values.putIfAbsent(setting.name(), value);
          }
        });
    return values;
  }

  private static void checkIgnorable(
      String path, String key, Settings.Given value, Set<String> known) {
    if (known.contains(key) || KafkaOnlyProperties.isHarmless(key, value)) {
      return;
    }
    // The value is omitted because it may be a secret under a misspelled name.
    throw new SettingsException(
        "Unknown setting %s (%s)%s"
            .formatted(
                path,
                value.source(),
                NearestName.of(withoutPrefix(key), known)
                    .map("; did you mean %s?"::formatted)
                    .orElse("")));
  }

  private static Map<String, Settings.Given> flatten(Config block) {
    Map<String, Settings.Given> values = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> entry : block.entrySet()) {
      String path = String.join(".", ConfigUtil.splitPath(entry.getKey()));
      String source = entry.getValue().origin().description();
      Settings.Given other =
          values.put(path, new Settings.Given(HoconFile.text(entry.getValue()), source));
      if (other != null) {
        // HOCON treats a.b and "a.b" as different keys, so neither overrides the other.
        throw new SettingsException(
            "%s is set both with and without quotes (%s and %s); use one spelling"
                .formatted(path, other.source(), source));
      }
    }
    return values;
  }

  private static Map<String, Setting<?>> byKey(Collection<Setting<?>> settings) {
    Map<String, Setting<?>> byKey = new TreeMap<>();
    settings.forEach(setting -> byKey.put(withoutPrefix(setting.name()), setting));
    return byKey;
  }

  private static String withoutPrefix(String name) {
    return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
  }
}
