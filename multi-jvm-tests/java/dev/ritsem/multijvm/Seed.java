package dev.ritsem.multijvm;

/** The seed of a random test with real processes, and the command that uses it again. */
public final class Seed {
  private static final String PROPERTY = "ritsem.test.seed";
  private static final long DEFAULT = Long.getLong("ritsem.test.first.seed", 20_261_120L);

  private Seed() {}

  public static long chosen() {
    String given = System.getProperty(PROPERTY, "");
    return given.isBlank() ? DEFAULT : Long.parseLong(given.strip());
  }

  public static String replay(Class<?> test, long seed) {
    return "seed "
        + seed
        + ", again: mvn -B verify -Pnightly -Dit.test="
        + test.getSimpleName()
        + " -D"
        + PROPERTY
        + "="
        + seed;
  }
}
