package dev.ritsem.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Where the project lies on this machine. */
public final class Checkout {
  private Checkout() {}

  /**
   * The build passes {@code ritsem.home}; from an IDE the working directory's parents are tried.
   */
  public static Path root() {
    String home = System.getProperty("ritsem.home", "");
    Path from = home.isEmpty() ? Path.of("").toAbsolutePath() : Path.of(home).toAbsolutePath();
    for (Path at = from; at != null; at = at.getParent()) {
      if (Files.isDirectory(at.resolve("multi-jvm-tests"))) {
        return at;
      }
    }
    throw new IllegalStateException("no multi-jvm-tests/ in " + from + " or above it");
  }

  /** The project's version. */
  public static String version() throws IOException {
    return Pattern.compile("<version>(.+)</version>")
        .matcher(Files.readString(root().resolve("pom.xml")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }
}
