package dev.ritsem.service.rest.produce;

/**
 * Limits the reasons in one response, where thousands of records can repeat the same long one. Not
 * thread-safe.
 */
public final class FailureReasons {
  private static final int CHARACTERS_MAX = 200_000;
  private static final String OMITTED = "too many records failed to give each reason";

  private long characters;

  /** What the next failed record shows: its reason, unless the response has too many. */
  public String next(String reason) {
    characters += reason.length();
    return characters <= CHARACTERS_MAX ? reason : OMITTED;
  }
}
