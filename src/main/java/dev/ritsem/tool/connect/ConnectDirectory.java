package dev.ritsem.tool.connect;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory of a worker, with all that it needs to run: the libraries of Kafka Connect and the
 * installed plugins. A copy of it works on a machine without a network.
 */
public final class ConnectDirectory {
  /** The version against which the {@link #WORKER_CLASSES} are compiled. */
  public static final String VERSION = "4.4.0";

  /** By name, because only a worker can load it. */
  static final String AUTHENTICATION = "dev.ritsem.tool.connect.WorkerAuthentication";

  /** The main class of a worker. */
  public static final String WORKER_MAIN = "dev.ritsem.tool.connect.WorkerMain";

  /**
   * The worker's JVM gets copies of these. They must have no nested classes, and use only constants
   * from the rest of Ritsem.
   */
  static final List<String> WORKER_CLASSES =
      List.of(
          WORKER_MAIN,
          AUTHENTICATION,
          "dev.ritsem.tool.connect.WorkerRestClient",
          "dev.ritsem.tool.connect.WorkerSecret");

  private static final String LOG4J = "2.26.1";

  /** Kafka's own distribution logs with Log4j, and only with it the worker's log has levels. */
  private static final List<String> RUNTIME =
      List.of(
          "org.apache.kafka:connect-mirror:" + VERSION,
          "org.apache.logging.log4j:log4j-slf4j-impl:" + LOG4J,
          "org.apache.logging.log4j:log4j-core:" + LOG4J);

  /** Newer releases than Connect has, with fixes of vulnerabilities. */
  private static final List<String> PATCHED =
      List.of("com.github.luben:zstd-jni:1.6.0-3", "org.xerial.snappy:snappy-java:1.1.10.13");

  /** Rises with each change of the libraries, so that existing directories get them. */
  private static final int REVISION = 1;

  /**
   * What the worker brings. A plugin with its own copies does not work with it: Jackson, for
   * example, would find the worker's modules, which are those of another Jackson then.
   */
  private static final Set<String> PROVIDED =
      Set.of(
          "org.apache.kafka:connect-api",
          "org.apache.kafka:connect-json",
          "org.apache.kafka:connect-transforms",
          "org.apache.kafka:connect-runtime",
          "org.apache.kafka:kafka-clients",
          "com.fasterxml.jackson.core:*",
          "org.slf4j:*",
          "org.apache.logging.log4j:*",
          "ch.qos.logback:*");

  private final Path root;

  public ConnectDirectory(Path root) {
    this.root = root.toAbsolutePath().normalize();
  }

  public Path root() {
    return root;
  }

  /** The libraries of the worker. */
  public Path runtime() {
    return root.resolve("runtime-" + VERSION + "-" + REVISION);
  }

  /** A directory for each plugin. */
  public Path plugins() {
    return root.resolve("plugins");
  }

  /** The files that connectors may read with ${file:PATH:KEY}. */
  public Path secrets() {
    return root.resolve("secrets");
  }

  /** The class path of the programs. */
  public String classPath() {
    return runtime().resolve("*") + File.pathSeparator + extension();
  }

  private Path extension() {
    return root.resolve("extension");
  }

  /** Writes what a worker needs besides its libraries. */
  public void prepareWorker() throws IOException {
    Files.createDirectories(secrets());
    for (String name : WORKER_CLASSES) {
      String file = name.replace('.', '/') + ".class";
      try (InputStream bytes =
          Objects.requireNonNull(ConnectDirectory.class.getResourceAsStream("/" + file))) {
        write(extension().resolve(file), bytes.readAllBytes());
      }
    }
    write(
        extension().resolve("META-INF/services/org.apache.kafka.connect.rest.ConnectRestExtension"),
        AUTHENTICATION.getBytes(StandardCharsets.UTF_8));
  }

  private static void write(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, content);
  }

  public boolean hasRuntime() {
    return Files.isDirectory(runtime());
  }

  /** Installs the libraries of the worker. */
  public void installRuntime(LibraryResolver resolver) throws IOException {
    install(resolver.resolve(RUNTIME, Set.of(), PATCHED).jars(), runtime());
  }

  /**
   * Installs a connector, converter or transformation with all that it needs, instead of an earlier
   * version.
   *
   * @param coordinates {@code group:artifact:version}
   * @return {@code artifact-version}
   */
  public String installPlugin(String coordinates, LibraryResolver resolver) throws IOException {
    LibraryResolver.Libraries found = resolver.resolve(List.of(coordinates), PROVIDED, List.of());
    install(found.jars(), plugins().resolve(coordinates.split(":", -1)[1]));
    return found.name();
  }

  /** The installed plugins, and when each was installed: a worker has loaded those of its start. */
  public Set<String> installed() throws IOException {
    if (!Files.isDirectory(plugins())) {
      return Set.of();
    }
    try (Stream<Path> found = Files.list(plugins())) {
      return found
          .filter(Files::isDirectory)
          .map(one -> one.getFileName() + " " + one.toFile().lastModified())
          .collect(Collectors.toSet());
    }
  }

  /** Installs libraries so that a worker finds all of them or none, whenever this ends. */
  private void install(List<Path> jars, Path target) throws IOException {
    Files.createDirectories(target.getParent());
    // Not beside the plugins: a worker that starts now would load a part of it.
    Path work = Files.createTempDirectory(root, ".installing-");
    try {
      Path complete = Files.createDirectory(work.resolve("complete"));
      for (Path jar : jars) {
        Files.copy(jar, complete.resolve(jar.getFileName()));
      }
      if (Files.exists(target)) {
        Files.move(target, work.resolve("earlier"));
      }
      Files.move(complete, target);
    } finally {
      delete(work);
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path one : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(one);
      }
    }
  }
}
