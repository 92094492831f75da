package dev.ritsem.broker.coordinator.group.assignor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Short substitutes for names that clients choose, in the same order. Names may be long and have
 * equal hashes; an assignor that works with their aliases takes the same time for all names.
 */
final class Aliases {
  /** Gives all aliases the same number of digits. */
  private static final int FIRST = 10_000_000;

  private final List<String> names;
  private final Map<String, String> byName = new HashMap<>();

  Aliases(Stream<String> all) {
    names = all.distinct().sorted().toList();
    names.forEach(name -> byName.put(name, Integer.toString(FIRST + byName.size())));
  }

  /** The alias of one of the names. */
  String of(String name) {
    return Objects.requireNonNull(byName.get(name), name);
  }

  /** The name behind an alias. */
  String name(String alias) {
    return names.get(Integer.parseInt(alias) - FIRST);
  }
}
