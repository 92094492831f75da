package dev.ritsem.broker.registry;

import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryState.Setting;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The memory for schemas and settings. Those of one topic get half of it at most, with all their
 * contexts: so a user with permissions on one topic leaves room for the others.
 *
 * @param sizeMax of the whole registry, in bytes
 */
record RegistryMemoryLimit(RegistryState state, long sizeMax) {
  /**
   * Rejects what does not fit.
   *
   * @param subject with its context
   * @param more bytes that would be added
   * @throws RegistryException if there is no room for them
   */
  void require(String subject, long more) {
    long all = state.sizeInBytes() + more;
    if (all > sizeMax) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT,
              "The registry is full, with %,d bytes of schemas: permanently delete some, or increase the nodes' heap size.",
              state.sizeInBytes()));
    }
    String topic = SubjectPermissions.topicOf(subject);
    if (all > sizeMax / 2 && !topic.isEmpty() && sizeOf(topic) + more > sizeMax / 2) {
      throw RegistryException.tooLarge(
          "The schemas of topic '%s' have reached their limit of half of the registry: permanently delete some, or increase the nodes' heap size."
              .formatted(topic));
    }
  }

  private long sizeOf(String topic) {
    // Versions with the same content share it.
    Set<SchemaContent> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    long schemas =
        state.subjects().values().stream()
            .filter(subject -> SubjectPermissions.topicOf(subject.name()).equals(topic))
            .flatMap(subject -> subject.versions().values().stream())
            .mapToLong(
                version ->
                    RegistryState.entrySize(version.subject())
                        + (counted.add(version.content()) ? version.content().sizeInBytes() : 0))
            .sum();
    long settings =
        Stream.of(SettingKind.values())
            .flatMap(kind -> state.settings(kind).values().stream())
            .filter(setting -> SubjectPermissions.topicOf(setting.subject()).equals(topic))
            .mapToLong(Setting::sizeInBytes)
            .sum();
    return schemas + settings;
  }
}
