package dev.ritsem.docs;

import static dev.ritsem.docs.GeneratedPage.code;
import static dev.ritsem.docs.GeneratedPage.escape;
import static dev.ritsem.docs.GeneratedPage.header;
import static dev.ritsem.docs.GeneratedPage.row;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.type.GroupConfig;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.node.internal.NodeSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Generates the settings reference from the declarations and compares it with the committed page.
 */
class SettingsReferenceTest {
  private static final String INTRODUCTION =
      """
      # Settings

      <!-- Generated from the settings' declarations. Edit those instead of this page. -->

      This page lists [node settings](#node-settings), [topic configs](#topic-configs) and
      [group configs](#group-configs). Settings that also exist in Kafka have the same names.

      ## Node settings

      Kafka calls these broker configs. Set them in the configuration file or with `ritsem start --set NAME=VALUE`.
      An invalid value prevents the node from starting.

      - You can [change](../guides/operate/change-settings.md) a **dynamic** setting while the cluster is running.
        Other settings require a restart.
      - You can override a **per-listener** setting for one listener with the prefix `listener.name.LISTENER.`,
        where `LISTENER` is its name in lowercase.
      """;

  private static final String DYNAMIC_ONLY =
      """

      ### Replication throttles

      Set these with `ritsem configs`. They are not read from the configuration file.
      """;

  private static final String TOPICS =
      """

      ## Topic configs

      Set these with `ritsem configs --alter --topic TOPIC --add-config NAME=VALUE`. If a topic does not set a config,
      it inherits the first of the listed node settings that you have set, or else uses the default.
      """;

  private static final String GROUPS =
      """

      ## Group configs

      Set these with `ritsem configs --alter --group GROUP --add-config NAME=VALUE`. If a group does not set a config,
      it inherits the listed node setting, or else uses the default. Where a node setting limits the range, its
      default is shown in parentheses.
      """;

  private static final String HEADER = header("Name", "Default", "Type and range", "Description");

  @Test
  void thePageMatchesTheSettings() throws IOException {
    GeneratedPage.check("settings.md", INTRODUCTION + nodes() + topics() + groups());
  }

  private static String nodes() {
    StringBuilder page = new StringBuilder();
    for (SettingsCatalogue.Section section : NodeSettings.catalogue().sections()) {
      page.append("\n### %s\n".formatted(section.title()));
      if (!section.about().isEmpty()) {
        page.append("\n%s\n".formatted(escape(section.about())));
      }
      page.append(HEADER);
      section.settings().forEach(setting -> page.append(node(setting)));
    }
    page.append(DYNAMIC_ONLY).append(HEADER);
    new DynamicBrokerSettings(List.of())
        .all().stream()
            .filter(setting -> setting.withoutEffect().isEmpty())
            .forEach(setting -> page.append(node(setting)));
    return page.toString();
  }

  private static String node(Setting<?> setting) {
    return row(
        code(setting.name()),
        defaultOf(setting),
        range(setting, rules(setting)),
        description(setting, List.of())
            + (setting.isDynamic() ? " **Dynamic.**" : "")
            + (setting.isPerListener() ? " **Per-listener.**" : ""));
  }

  private static String topics() {
    return TopicSettings.all().stream()
        .map(SettingsReferenceTest::topic)
        .sorted()
        .collect(Collectors.joining("", TOPICS + HEADER, ""));
  }

  private static String topic(TopicSetting<?> config) {
    Setting<?> setting = config.setting();
    List<String> rules =
        config.rules().stream()
            .map(rule -> escape(rule.replaceFirst("^\\S+ must be ", "")))
            .toList();
    return row(
        code(setting.name()),
        defaultOf(setting),
        range(setting, rules),
        description(setting, config.brokerNames().toList()));
  }

  private static String groups() {
    return GroupTypes.CONFIGS.stream()
        .map(SettingsReferenceTest::group)
        .sorted()
        .collect(Collectors.joining("", GROUPS + HEADER, ""));
  }

  private static String group(GroupConfig<?> config) {
    Setting<?> setting = config.setting();
    Setting<?> inherited = config.ofBrokers();
    List<String> rules = new ArrayList<>(rules(setting));
    if (config.lowest() != null) {
      rules.add("at least `%s` (%s)".formatted(config.lowest(), config.lowest().defaultValue()));
    }
    if (config.highest() != null) {
      rules.add("at most `%s` (%s)".formatted(config.highest(), config.highest().defaultValue()));
    }
    return row(
        code(setting.name()),
        inherited == null ? defaultOf(setting) : defaultOf(inherited),
        range(setting, rules),
        description(setting, inherited == null ? List.of() : List.of(inherited.name())));
  }

  private static <T> String defaultOf(Setting<T> setting) {
    T value = setting.defaultValue();
    if (value == null) {
      return "not set";
    }
    String text = setting.write(value);
    return text.isEmpty() ? "empty" : code(text);
  }

  private static List<String> rules(Setting<?> setting) {
    return setting.rules().stream().map(rule -> escape(rule.text())).toList();
  }

  private static String range(Setting<?> setting, List<String> rules) {
    return setting.type().name().toLowerCase(Locale.ROOT)
        + (setting.unit().isEmpty() ? "" : " (" + setting.unit() + ")")
        + (rules.isEmpty() ? "" : "; " + String.join(", ", rules));
  }

  private static String description(Setting<?> setting, List<String> inherited) {
    return escape(setting.documentation())
        + (setting.withoutEffect().isEmpty()
            ? ""
            : " **No effect:** " + escape(setting.withoutEffect()) + ".")
        + (inherited.isEmpty() ? "" : " Inherits " + code(inherited) + ".");
  }
}
