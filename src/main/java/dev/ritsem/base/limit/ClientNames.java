package dev.ritsem.base.limit;

/** Names that clients choose for themselves, as far as a node keeps them. */
public final class ClientNames {
  /** Kafka's protocol allows 32,767 bytes, which would be much for each connection or quota. */
  private static final int KEPT_CHARACTERS_MAX = 255;

  private ClientNames() {}

  /** The beginning of a name that is too long; others are kept as they are. */
  public static String kept(String name) {
    return name.length() <= KEPT_CHARACTERS_MAX ? name : name.substring(0, KEPT_CHARACTERS_MAX);
  }
}
