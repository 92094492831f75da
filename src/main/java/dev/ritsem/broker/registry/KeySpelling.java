package dev.ritsem.broker.registry;

import dev.ritsem.broker.registry.RegistryEvent.Respelled;
import dev.ritsem.broker.registry.RegistryEvent.SchemaRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SchemaStored;
import dev.ritsem.broker.registry.RegistryEvent.SettingRemoved;
import dev.ritsem.broker.registry.RegistryEvent.SettingStored;
import java.util.ArrayList;
import java.util.List;

/** Writes records anew whose keys other registries have written in another way. */
final class KeySpelling {
  /** So that the records fit into one batch. */
  private static final long BYTES_MAX = 200_000;

  private KeySpelling() {}

  /** Whether there can be a tombstone for the key of an event. */
  static boolean matters(RegistryEvent event) {
    return isStored(event) || event instanceof SchemaRemoved || event instanceof SettingRemoved;
  }

  static boolean isStored(RegistryEvent event) {
    return event instanceof SchemaStored || event instanceof SettingStored;
  }

  /**
   * Replaces some of these records: a tombstone for the old key, and what it stood for under the
   * permission one. Nothing else changes. Empty if all keys are right.
   */
  static List<RegistryEvent> correct(RegistryState state) {
    List<RegistryEvent> events = new ArrayList<>();
    long bytes = 0;
    for (Respelled one : state.respelled().values()) {
      if (one.event() instanceof SchemaStored stored) {
        SchemaVersion old = stored.schema();
        events.add(new Respelled(one.key(), new SchemaRemoved(old.subject(), old.version())));
        SchemaVersion now = state.version(old.subject(), old.version());
        if (now != null) {
          events.add(new SchemaStored(now));
          bytes += now.content().sizeInBytes();
        }
      } else if (one.event() instanceof SettingStored stored) {
        events.add(new Respelled(one.key(), new SettingRemoved(stored.kind(), stored.subject())));
        RegistryState.Setting now = state.settings(stored.kind()).get(stored.subject());
        if (now != null) {
          events.add(new SettingStored(stored.kind(), now.subject(), now.fields()));
        }
      }
      bytes += 2L * one.key().length();
      if (bytes > BYTES_MAX) {
        break;
      }
    }
    return events;
  }
}
