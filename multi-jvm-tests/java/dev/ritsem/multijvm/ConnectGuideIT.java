package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of the Debezium guide copy a table of PostgreSQL into a topic and that into another
 * table. Both are equal in the end although the worker and a node are killed meanwhile.
 */
@Tag("nightly")
@Timeout(600)
class ConnectGuideIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int ROUNDS = 20;

  /** A file of the page, or a block of commands. */
  private static final Pattern BLOCK =
      Pattern.compile("(?s)`(\\w+\\.json)`:\n\n```json\n(.*?)```|```sh\n(.*?)```");

  @RegisterExtension
  final RealCluster cluster =
      RealCluster.of(3).with(NodeOptions.defaults().with("default.replication.factor", "3"));

  @TempDir Path directory;
  private final int port = FreePorts.next();

  @BeforeEach
  void prepare() {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
  }

  @AfterEach
  void stopWorker() {
    run("ritsem connect stop || true");
  }

  @Test
  void tablesAreEqualAfterCrashes() throws IOException {
    cluster.start(directory);
    try (PostgresServer postgres = PostgresServer.start()) {
      postgres.sql("postgres", "create database shop");
      postgres.sql("postgres", "create database copy");
      postgres.sql("shop", "create table rides (id int primary key, km int, rider text)");
      postgres.sql(
          "shop", "insert into rides select i, i, 'rider ' || i from generate_series(1, 1000) i");

      follow(postgres);
      for (int round = 0; round < ROUNDS; round++) {
        postgres.sql("shop", "update rides set km = km + 1 where id %% 20 = %d".formatted(round));
        postgres.sql("shop", "delete from rides where id = %d".formatted(round * 3 + 1));
        postgres.sql("shop", "insert into rides values (%d, 1, 'new')".formatted(2_000 + round));
        if (round == ROUNDS / 3) {
          killWorker();
        }
        if (round == 2 * ROUNDS / 3) {
          cluster.node(1).kill();
        }
      }

      String rows = "select id, km, rider from %s order by id";
      Deadline.in(LIMIT)
          .await(
              "both tables have the same rows",
              () ->
                  postgres
                      .sql("copy", rows.formatted("shop_public_rides"))
                      .equals(postgres.sql("shop", rows.formatted("rides"))),
              () -> run("ritsem connect list || tail -n 50 connect/worker.log").out());
      assertThat(postgres.sql("shop", "select count(*) from rides")).isEqualTo("1000");
      assertThat(directory.resolve("connect/worker.log")).content().containsPattern("^\\d{4}-");
    }
  }

  /** Runs the Debezium guide's commands, then the proxy setup of the Kafka Connect guide. */
  private void follow(PostgresServer postgres) throws IOException {
    Matcher block = BLOCK.matcher(GuideShell.page("integrate/debezium"));
    int files = 0;
    while (block.find()) {
      if (block.group(1) != null) {
        Files.writeString(
            directory.resolve(block.group(1)),
            block.group(2).replace("5432", "" + postgres.port()));
        files++;
      } else {
        block.group(3).lines().forEach(command -> run(command));
      }
    }
    assertThat(files).isEqualTo(2);
    String connect = GuideShell.page("integrate/kafka-connect");
    GuideShell.commands(connect.substring(connect.indexOf("## Expose the REST API")))
        .forEach(this::run);
  }

  /** Ends Kafka Connect itself, and not the command that starts it again. */
  private void killWorker() throws IOException {
    String line = Files.readAllLines(directory.resolve("connect/worker.pid")).get(1);
    long pid = Long.parseLong(line.split(" ", 2)[0]);
    assertThat(ProcessHandle.of(pid).map(ProcessHandle::destroyForcibly)).contains(true);
  }

  private Verdict run(String command) {
    Verdict verdict =
        GuideShell.run(
            directory,
            "export RITSEM_BOOTSTRAP_SERVERS=%s RITSEM_CONNECT_OPTS=-Xmx400m; %s"
                .formatted(
                    cluster.bootstrap(),
                    command.replace(
                        "start --daemon", "start --daemon --listen 127.0.0.1:" + port)));
    assertThat(verdict.exitCode()).as("%s", verdict).isZero();
    return verdict;
  }
}
