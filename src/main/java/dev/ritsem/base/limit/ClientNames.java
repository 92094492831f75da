package dev.ritsem.base.limit;

import java.util.Collection;
import java.util.stream.Collectors;

/** Names that clients choose for themselves, as far as a node keeps or quotes them. */
public final class ClientNames {
  /** Kafka's protocol allows 32,767 bytes, which would be much for each connection or quota. */
  private static final int KEPT_CHARACTERS_MAX = 255;

  private static final int QUOTED_NAMES_MAX = 10;

  /** As in the longest name of a topic. */
  private static final int QUOTED_CHARACTERS_MAX = 249;

  private ClientNames() {}

  /** The beginnings of the first few names, for a message: a request may have megabytes of them. */
  public static String quoted(String separator, Collection<String> names) {
    String first =
        names.stream()
            .limit(QUOTED_NAMES_MAX)
            .map(name -> name.substring(0, Math.min(name.length(), QUOTED_CHARACTERS_MAX)))
            .collect(Collectors.joining(separator));
    int rest = names.size() - QUOTED_NAMES_MAX;
    return rest > 0 ? first + " and " + rest + " more" : first;
  }

  /** The beginning of a name that is too long; others are kept as they are. */
  public static String kept(String name) {
    return name.length() <= KEPT_CHARACTERS_MAX ? name : name.substring(0, KEPT_CHARACTERS_MAX);
  }
}
