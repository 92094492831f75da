package dev.ritsem.testing;

/** Names that are as expensive to tell apart as a client can make them. */
public final class CollidingNames {
  private static final int BITS = 16;

  private CollidingNames() {}

  /** One of 65,536 names with equal hashes that differ only in their last 32 characters. */
  public static String of(int number, int length) {
    String bits = Integer.toBinaryString(1 << BITS | number).substring(1);
    return "x".repeat(length - 2 * BITS) + bits.replace("0", "Aa").replace("1", "BB");
  }
}
