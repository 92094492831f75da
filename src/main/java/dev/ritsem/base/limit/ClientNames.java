package dev.ritsem.base.limit;

import dev.ritsem.base.Sha256;
import java.util.Collection;
import java.util.HexFormat;
import java.util.stream.Collectors;

/** Names that clients choose for themselves, as far as a node keeps or quotes them. */
public final class ClientNames {
  /**
   * The longest name of a user who can log in. Connections, caches and waiting requests have copies
   * of it, for which their fixed charges leave room.
   */
  public static final int USER_CHARACTERS_MAX = 1_000;

  /** Kafka's protocol allows 32,767 bytes, which would be much for each connection or quota. */
  private static final int KEPT_CHARACTERS_MAX = 255;

  private static final int QUOTED_NAMES_MAX = 10;

  /** As in the longest name of a topic. */
  private static final int QUOTED_CHARACTERS_MAX = 249;

  /** Enough for a list of the faults of a schema or a connector. */
  private static final int MESSAGE_CHARACTERS_MAX = 10_000;

  private static final int ACCOUNT_CHARACTERS_MAX = 128;
  private static final int ACCOUNT_HASH_BYTES = 16;

  /** Leaves room for the hash. */
  private static final int ACCOUNT_BEGINNING = 90;

  private ClientNames() {}

  /**
   * The name of a user's account. Budgets and queues keep it without charging for it, so a long one
   * becomes its beginning and a hash. The name of an account stays as it is.
   */
  public static String account(String name) {
    if (name.length() <= ACCOUNT_CHARACTERS_MAX) {
      return name;
    }
    boolean splitsPair = Character.isLowSurrogate(name.charAt(ACCOUNT_BEGINNING));
    return name.substring(0, ACCOUNT_BEGINNING - (splitsPair ? 1 : 0))
        + "..."
        + HexFormat.of().formatHex(Sha256.of(name), 0, ACCOUNT_HASH_BYTES);
  }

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

  /** The beginning of a long error message, which may quote megabytes of a request. */
  public static String shortened(String message) {
    if (message.length() <= MESSAGE_CHARACTERS_MAX) {
      return message;
    }
    boolean splitsPair = Character.isLowSurrogate(message.charAt(MESSAGE_CHARACTERS_MAX));
    return message.substring(0, MESSAGE_CHARACTERS_MAX - (splitsPair ? 1 : 0)) + "…";
  }

  /** Whether a name is short enough to be kept as it is. */
  public static boolean isKept(String name) {
    return name.length() <= KEPT_CHARACTERS_MAX;
  }

  /** The beginning of a name that is too long; others are kept as they are. */
  public static String kept(String name) {
    return isKept(name) ? name : name.substring(0, KEPT_CHARACTERS_MAX);
  }
}
