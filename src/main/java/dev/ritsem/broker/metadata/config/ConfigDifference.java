package dev.ritsem.broker.metadata.config;

import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/** What an event has to say about changed configs. */
public final class ConfigDifference {
  private ConfigDifference() {}

  /**
   * Adds the event of a change, unless nothing differs.
   *
   * @param event made of the new values of configs that were added or have changed, and of the
   *     names of those that are gone
   */
  public static void addEvent(
      Map<String, String> before,
      Map<String, String> after,
      BiFunction<Map<String, String>, Set<String>, MetadataEvent> event,
      List<MetadataEvent> events) {
    Map<String, String> set = new TreeMap<>(after);
    set.entrySet().removeAll(before.entrySet());
    Set<String> removed = new TreeSet<>(before.keySet());
    removed.removeAll(after.keySet());
    if (!set.isEmpty() || !removed.isEmpty()) {
      events.add(EventWrites.checked(event.apply(set, removed)));
    }
  }
}
