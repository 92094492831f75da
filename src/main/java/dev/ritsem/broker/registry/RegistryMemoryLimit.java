package dev.ritsem.broker.registry;

import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryState.Setting;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The memory for a user's schemas and settings: three quarters of what the others have left. So
 * there is always room for a user that has little. Each record names its owner, so this also holds
 * for the next leader.
 *
 * @param sizeMax of the whole registry, in bytes
 * @param owner the user's account
 */
record RegistryMemoryLimit(long sizeMax, JsonFragment owner) {
  /** The field of a record's value with its owner. Other registries ignore unknown fields. */
  static final String OWNER = "ritsemOwner";

  /** A user may have so many times as much as stays free. */
  private static final int OWN_PER_FREE = 3;

  /**
   * Rejects what does not fit.
   *
   * @param more bytes that would be added
   * @throws RegistryException if there is no room for them
   */
  void require(RegistryState state, long more) {
    long charged = state.sizeInBytes() + state.copiesCharge();
    long all = charged + more;
    long free = sizeMax - all;
    if (free < 0) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT,
              "The registry is full, with %,d bytes of schemas: permanently delete some, or increase the nodes' heap size.",
              charged));
    }
    if (all / OWN_PER_FREE > free && (ownBytes(state) + more) / OWN_PER_FREE > free) {
      throw RegistryException.tooLarge(
          "The schemas of %s have reached their limit of three quarters of the room that other users leave: permanently delete some, or increase the nodes' heap size."
              .formatted(owner.json()));
    }
  }

  private long ownBytes(RegistryState state) {
    // Versions with the same content share it.
    IdentityHashMap<SchemaContent, Long> counted = new IdentityHashMap<>();
    long schemas =
        state.subjects().values().stream()
            .flatMap(subject -> subject.versions().values().stream())
            .filter(version -> owner.equals(version.more().get(OWNER)))
            .mapToLong(version ->
                RegistryState.entrySize(version.subject())
                    + JsonFragment.sizeInBytes(version.more())
                    + charge(version.content(), counted))
            .sum();
    long settings =
        Stream.of(SettingKind.values())
            .flatMap(kind -> state.settings(kind).values().stream())
            .filter(setting -> owner.equals(setting.fields().get(OWNER)))
            .mapToLong(Setting::sizeInBytes)
            .sum();
    return schemas + settings;
  }

  /** A content counts in full the first time, and then as a copy. */
  private static long charge(SchemaContent content, IdentityHashMap<SchemaContent, Long> counted) {
    Long size = counted.get(content);
    return size == null
        ? counted.computeIfAbsent(content, SchemaContent::sizeInBytes)
        : size / RegistryState.COPIES_PER_CONTENT;
  }
}
