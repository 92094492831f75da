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
  private static final int LENGTH_MAX = 500;

  static final ValuePlace ROOT = new ValuePlace(null, "#", 0);

  ValuePlace inside(String member) {
    return new ValuePlace(this, member, level + 1);
  }

  /** Only the end of a long one, because names can be long and repeat at every level. */
  @Override
  public String toString() {
    Deque<String> names = new ArrayDeque<>();
    int length = 0;
    for (ValuePlace place = this; place != null; place = place.outer()) {
      length += place.name().length() + 1;
      if (length > LENGTH_MAX) {
        names.push("…");
        break;
      }
      names.push(place.name());
    }
    return String.join("/", names);
  }
}
