package dev.ritsem.wire.schema;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Where in a value something is, written only if needed: {@code #/stops/*}.
 *
 * @param level 0 for the value itself
 */
record ValuePlace(@Nullable ValuePlace outer, String name, int level) {
  static final ValuePlace ROOT = new ValuePlace(null, "#", 0);

  ValuePlace inside(String member) {
    return new ValuePlace(this, member, level + 1);
  }

  @Override
  public String toString() {
    Deque<String> names = new ArrayDeque<>();
    for (ValuePlace place = this; place != null; place = place.outer()) {
      names.push(place.name());
    }
    return String.join("/", names);
  }
}
