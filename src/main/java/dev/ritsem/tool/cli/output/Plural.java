package dev.ritsem.tool.cli.output;

import java.util.Locale;

/** Counts with the right form of a regular English noun. */
public final class Plural {
  private Plural() {}

  /** Returns "1 node" or "3 nodes". */
  public static String of(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }
}
