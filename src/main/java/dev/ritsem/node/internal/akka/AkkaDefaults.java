package dev.ritsem.node.internal.akka;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Akka's default configuration. Akka reads it from a dozen commented files in its jars, which takes
 * a twentieth of a node's start. The launcher {@linkplain #prepare prepares} it as one short file
 * per build; without that file Akka reads its own.
 */
public final class AkkaDefaults {
  /** System property: the prepared file. Set by the launcher, to a file that is there. */
  private static final String PREPARED = "ritsem.akka.defaults";

  private static final String REFERENCE = "reference.conf";

  private static final Optional<Prepared> CLASS_LOADER =
      Optional.ofNullable(System.getProperty(PREPARED)).map(file -> new Prepared(Path.of(file)));

  private AkkaDefaults() {}

  /** The class loader for an actor system, which finds the prepared file if there is one. */
  static Optional<ClassLoader> classLoader() {
    return CLASS_LOADER.map(Function.identity());
  }

  /** The defaults, read once per process; concurrent callers wait. */
  static Config reference() {
    return CLASS_LOADER
        .map(ConfigFactory::defaultReference)
        .orElseGet(ConfigFactory::defaultReference);
  }

  /** Writes the prepared file: the defaults of all jars on the class path, without comments. */
  public static void prepare() throws IOException {
    if (CLASS_LOADER.isPresent()) {
      write(CLASS_LOADER.get().file);
    }
  }

  static void write(Path file) throws IOException {
    Files.writeString(
        file,
        ConfigFactory.parseResources(REFERENCE)
            .root()
            .render(ConfigRenderOptions.concise().setJson(false)));
  }

  /** Shows Akka the prepared file in the place of those in its jars. */
  static final class Prepared extends ClassLoader {
    private final Path file;

    Prepared(Path file) {
      super(AkkaDefaults.class.getClassLoader());
      this.file = file;
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      return switch (name) {
        case REFERENCE -> Collections.enumeration(List.of(file.toUri().toURL()));
        // Where Akka looks for mixed versions of itself: the build has fixed them.
        case "META-INF/MANIFEST.MF" -> Collections.emptyEnumeration();
        default -> super.getResources(name);
      };
    }
  }
}
