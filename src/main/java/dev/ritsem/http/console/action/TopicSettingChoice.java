package dev.ritsem.http.console.action;

import dev.ritsem.log.config.TopicSettings;
import dev.ritsem.server.handler.ConfigDescriptions.Described;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A setting that a topic can have.
 *
 * @param standard what counts if the topic has none of its own
 * @param rules what a value must be
 */
record TopicSettingChoice(
    String name, String type, @Nullable String standard, String documentation, List<String> rules) {
  static TopicSettingChoice of(Described described) {
    return new TopicSettingChoice(
        described.name(),
        described.type().name().toLowerCase(Locale.ROOT),
        described.value(),
        described.documentation(),
        Objects.requireNonNull(TopicSettings.find(described.name())).rules());
  }
}
