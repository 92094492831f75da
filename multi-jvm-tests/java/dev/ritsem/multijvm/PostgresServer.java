package dev.ritsem.multijvm;

import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A PostgreSQL server of the test, from Debian's package, with logical replication. */
final class PostgresServer implements AutoCloseable {
  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  private static final Duration START_LIMIT = Duration.ofMinutes(1);
  private static final String USER = "postgres";

  private final Path programs;
  private final int port = FreePorts.next();
  private final String directory;
  private final RunningProgram server;

  private PostgresServer(Path programs) {
    this.programs = programs;
    directory = run(List.of("mktemp", "--tmpdir", "-d", "ritsem-postgres-XXXXXX")).strip();
    run(List.of(program("initdb"), "-D", directory, "-U", USER, "-A", "trust", "-E", "UTF8", "-N"));
    server =
        ExternalProgram.start(
            asUser(
                    List.of(
                        program("postgres"),
                        "-D",
                        directory,
                        "-p",
                        Integer.toString(port),
                        "-k",
                        directory,
                        "-c",
                        "listen_addresses=127.0.0.1",
                        "-c",
                        "wal_level=logical"))
                .toArray(String[]::new));
  }

  /** Whether the system has the package. */
  static boolean isInstalled() {
    return programs().isPresent();
  }

  /** Starts a server, and returns when it responds. */
  static PostgresServer start() {
    PostgresServer started = new PostgresServer(programs().orElseThrow());
    Deadline.in(START_LIMIT)
        .await(
            "PostgreSQL responds",
            () -> started.psql(USER, "select 1").exitCode() == 0,
            started.server::said);
    return started;
  }

  int port() {
    return port;
  }

  /** Runs a statement; returns the rows, with | between the columns. */
  String sql(String database, String statement) {
    return psql(database, statement).mustSucceed().out().strip();
  }

  private Verdict psql(String database, String statement) {
    return ExternalProgram.command(
        "",
        program("psql"),
        "-h",
        "127.0.0.1",
        "-p",
        Integer.toString(port),
        "-U",
        USER,
        "-d",
        database,
        "-AtXqc",
        statement);
  }

  private String program(String name) {
    return programs.resolve(name).toString();
  }

  /** The server refuses to run as root. */
  private static List<String> asUser(List<String> command) {
    List<String> all = new ArrayList<>();
    if (System.getProperty("user.name").equals("root")) {
      all.addAll(List.of("runuser", "-u", USER, "--"));
    }
    all.addAll(command);
    return all;
  }

  private static String run(List<String> command) {
    return ExternalProgram.command("", asUser(command).toArray(String[]::new)).mustSucceed().out();
  }

  private static Optional<Path> programs() {
    if (!Files.isDirectory(VERSIONS)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.exists(bin.resolve("initdb")))
          .max(Comparator.naturalOrder());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    run(List.of(program("pg_ctl"), "-D", directory, "-m", "immediate", "stop"));
    server.kill();
    run(List.of("rm", "-r", directory));
  }
}
