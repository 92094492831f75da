package dev.ritsem.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Unchanged clients of the schema registry in other languages. Their packages are installed once,
 * in {@code target/external/schema-clients}; tests are skipped where that is not possible.
 */
enum SchemaClient {
  /** Confluent's client for Python. */
  PYTHON,

  /** Confluent's client for Node.js. */
  CONFLUENT,

  /** The client for Node.js that belongs to KafkaJS. */
  KAFKAJS;

  private static final Duration INSTALL_LIMIT = Duration.ofMinutes(10);
  private static final Duration RUN_LIMIT = Duration.ofMinutes(3);
  private static final Path SOURCES =
      Checkout.root().resolve("multi-jvm-tests/external/schema-clients");
  private static final Path INSTALLED = Checkout.root().resolve("target/external/schema-clients");
  private static final Path OWN_PYTHON = INSTALLED.resolve("python/bin/python");

  /** What the serialisers of the Python client import. */
  private static final List<String> PYTHON_PACKAGES =
      List.of(
          "python-confluent-kafka=2.14",
          "attrs",
          "authlib",
          "cachetools",
          "fastavro",
          "googleapis-common-protos",
          "httpx",
          "jsonschema",
          "orjson",
          "protobuf",
          "referencing");

  /** The name that it has in the names of topics. */
  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The command that runs the program of this client; aborts the test if it cannot be had. */
  private List<String> program() {
    return this == PYTHON
        ? List.of(python(), SOURCES.resolve("confluent_schemas.py").toString())
        : List.of("node", nodeProgram());
  }

  /** Runs a command of the program to its end. */
  Verdict run(String command, String registry, String... more) {
    List<String> line = new ArrayList<>(program());
    line.addAll(List.of(command, registry));
    line.addAll(Arrays.asList(more));
    return ExternalProgram.execute(line, "", RUN_LIMIT).mustSucceed();
  }

  /** Writes or reads records in one format. */
  Verdict run(String command, String registry, RealNode node, String format, String... writers) {
    List<String> more = new ArrayList<>(List.of(node.bootstrap()));
    if (this != PYTHON) {
      more.add(label());
    }
    more.add(format);
    more.addAll(Arrays.asList(writers));
    return run(command, registry, more.toArray(String[]::new));
  }

  static String python() {
    for (String python : List.of(OWN_PYTHON.toString(), "python3")) {
      if (succeeds(python, "-c", "from confluent_kafka.schema_registry import avro, protobuf")) {
        return python;
      }
    }
    List<String> install =
        new ArrayList<>(List.of("micromamba", "create", "-y", "-q", "-c", "conda-forge", "-p"));
    install.add(INSTALLED.resolve("python").toString());
    install.addAll(PYTHON_PACKAGES);
    assumeTrue(
        succeeds(install.toArray(String[]::new)),
        "Neither python3 has confluent-kafka[schemaregistry], nor can micromamba install it");
    return OWN_PYTHON.toString();
  }

  static String nodeProgram() {
    assumeTrue(succeeds("node", "--version"), "Node.js is not installed");
    Path program = INSTALLED.resolve("schemas.js");
    try {
      Files.createDirectories(INSTALLED);
      Files.copy(SOURCES.resolve("schemas.js"), program, StandardCopyOption.REPLACE_EXISTING);
      Path packages = INSTALLED.resolve("package.json");
      String wanted = Files.readString(SOURCES.resolve("package.json"));
      if (!Files.exists(packages) || !Files.readString(packages).equals(wanted)) {
        Files.writeString(packages, wanted);
        boolean installed =
            succeeds(
                "npm",
                "install",
                "--ignore-scripts",
                "--no-audit",
                "--no-fund",
                "--prefix",
                INSTALLED.toString());
        if (!installed) {
          Files.delete(packages);
        }
        assumeTrue(installed, "npm cannot install the clients of schema-clients/package.json");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return program.toString();
  }

  private static boolean succeeds(String... command) {
    try {
      return ExternalProgram.execute(List.of(command), "", INSTALL_LIMIT).exitCode() == 0;
    } catch (UncheckedIOException notInstalled) {
      return false;
    }
  }
}
