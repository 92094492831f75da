package dev.ritsem.tool.cli;

import static dev.ritsem.testing.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.security.TlsKeys;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Background;
import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From nothing to a secured node and its users, through the command line that a user types. */
@Tag("pre-merge")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecureToolsTest {
  private static final long LIMIT_S = 120;

  private Path keys = Path.of("");
  private String servers = "";
  private StartedNode node;

  @BeforeAll
  void startNode(@TempDir Path directory) throws Exception {
    keys = directory.resolve("secure");
    assertThat(ToolRun.of("secure", "init", "--directory", keys.toString(), "b.example").exitCode())
        .isEqualTo(ExitCode.OK);
    // What "start --secure" reads; StartRequestTest shows that.
    SettingsLoader settings =
        new SettingsLoader(NodeSettings.catalogue())
            .file(keys.resolve("node.properties"))
            .assignment("ssl.keystore.location=" + keys.resolve("node.pem"))
            .assignment("ssl.truststore.location=" + keys.resolve("ca.pem"))
            .assignment("listeners=SASL_SSL://localhost:0")
            .assignment("log.dirs=" + directory.resolve("data"));
    node = StartedNode.of(settings.load().settings());
    servers = node.bootstrapServers();
  }

  @AfterAll
  void stopNode() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"topics --list", "health", "users list"})
  void aToolWithoutLoginSaysAtOnceWhatIsMissing(String commandLine) {
    ToolRun run =
        ToolRun.of(ToolRun.with(commandLine.split(" ", -1), "--bootstrap-server", servers));

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .contains(servers + " requires TLS", "--command-config", "secure/admin.properties")
        .doesNotContain("waiting");
  }

  /** What the user may not see must not look healthy. */
  @Test
  void aUserWithoutPermissionsIsToldWhatIsNotKnown() throws IOException {
    client("", "topics", "--create", "--topic", "hidden");
    client("guest secret\n", "users", "add", "guest");
    Path guest =
        Files.writeString(
            keys.resolveSibling("guest.properties"),
            Files.readString(keys.resolve("admin.properties"))
                .replaceAll(
                    "username=\\S+ password=[^;]+",
                    "username=\"guest\" password=\"guest secret\""));
    SoftAssertions all = new SoftAssertions();
    Map.of(
            "health",
            "UNKNOWN: Could not check the metadata quorum: Cluster authorization failed;",
            "health --checks",
            "requires the DescribeConfigs permission on the cluster",
            "disks",
            "Node 1: the user lacks the Describe permission on the cluster",
            "top --count 1",
            "Could not list the clients of node 1",
            "can-restart 1",
            "no: cannot be checked",
            "verify",
            "node 1: the user lacks the Alter permission on the cluster",
            "health hidden-0",
            "or you are not authorized to see it",
            "tail hidden",
            "or you may not see it",
            "topics --describe --topic hidden",
            "Authorization failed")
        .forEach((command, shown) -> {
          ToolRun run =
              ToolRun.of(
                  ToolRun.with(
                      command.split(" ", -1),
                      "--bootstrap-server",
                      servers,
                      "--command-config",
                      guest.toString()));
          all.assertThat(run.out() + run.err()).as(command).contains(shown);
        });
    client("", "topics", "--create", "--topic", "visible");
    client("", "acls", "allow", "--user", "guest", "--read", "visible");
    ToolRun produce =
        ToolRun.at(
            servers,
            "one\n",
            "produce",
            "--topic",
            "visible",
            "--command-config",
            guest.toString());
    all.assertThat(produce.err()).contains("Write permission on topic visible");
    all.assertAll();
  }

  @Test
  void keysArePrivateAndReplacedOnlyOnRequest() throws Exception {
    Path nodeKey = keys.resolve("node.pem");
    String before = Files.readString(nodeKey);
    for (String secret : List.of("ca-key.pem", "node.pem", "node.properties", "admin.properties")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys.resolve(secret))))
          .as(secret)
          .isEqualTo("rw-------");
    }

    ToolRun again =
        ToolRun.of("secure", "init", "--directory", keys.toString(), "c.example", "b.example");

    assertThat(again.out()).contains("nodes/c.example: copy it to c.example", "Kept");
    assertThat(nodeKey).hasContent(before);
    assertThat(keys.resolve("nodes/c.example")).isDirectoryContaining("glob:**/node.properties");
  }

  @Test
  void aDamagedCertificateIsMadeAgain(@TempDir Path other) throws Exception {
    String at = other.resolve("secure").toString();
    assertThat(ToolRun.of("secure", "init", "--directory", at).exitCode()).isEqualTo(ExitCode.OK);
    Path nodeKey = Path.of(at, "node.pem");
    Files.writeString(nodeKey, "-----BEGIN PRIVATE KEY-----");

    assertThat(ToolRun.of("secure", "renew", "--directory", at).err())
        .contains(
            nodeKey
                + " contains no node certificate. Delete it and repeat the original 'secure init'");

    Files.delete(nodeKey);
    assertThat(ToolRun.of("secure", "init", "--directory", at).exitCode()).isEqualTo(ExitCode.OK);
    assertThat(ToolRun.of("secure", "renew", "--directory", at).exitCode()).isEqualTo(ExitCode.OK);
  }

  /** A record without retries is lost with the first request that fails. */
  @Test
  void certificatesAreRenewedWhileClientsWork() throws Exception {
    assertThat(client("", "topics", "--create", "--topic", "renewed").exitCode())
        .isEqualTo(ExitCode.OK);
    AtomicBoolean done = new AtomicBoolean();
    AtomicInteger rounds = new AtomicInteger();
    CompletableFuture<Void> clients =
        Background.run(() -> {
          try (KafkaProducer<String, String> lasting = producer()) {
            while (!done.get()) {
              produceAndConsume(lasting);
              rounds.incrementAndGet();
            }
          }
        });
    try (CapturedLog log = new CapturedLog(TlsKeys.class.getName())) {
      for (int renewals = 1; renewals <= 2; renewals++) {
        int before = rounds.get();
        ToolRun renewed = ToolRun.of("secure", "renew", "--directory", keys.toString());
        assertThat(renewed.out()).as(renewed.err()).contains("Renewed", "copy it to b.example");
        int wanted = renewals;
        await(
            () -> clients.isDone() || (log.lines().size() >= wanted && rounds.get() > before + 2));
      }
    } finally {
      done.set(true);
    }
    clients.get(LIMIT_S, TimeUnit.SECONDS);
    ToolRun status = ToolRun.of("secure", "status", "--directory", keys.toString());
    assertThat(status.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(status.out()).contains("824", "b.example");
  }

  /** On the connection that exists, and on new ones. */
  private void produceAndConsume(KafkaProducer<String, String> lasting) {
    try (KafkaProducer<String, String> fresh = producer();
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(properties(), new StringDeserializer(), new StringDeserializer())) {
      long offset = lasting.send(new ProducerRecord<>("renewed", "1")).get().offset();
      fresh.send(new ProducerRecord<>("renewed", "2")).get();
      TopicPartition partition = new TopicPartition("renewed", 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, offset);
      int read = 0;
      while (read < 2) {
        read += consumer.poll(Duration.ofSeconds(LIMIT_S)).count();
      }
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException("a request failed", e);
    }
  }

  private KafkaProducer<String, String> producer() {
    Properties properties = properties();
    properties.put("retries", "0");
    properties.put("enable.idempotence", "false");
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  private Properties properties() {
    Properties properties = new Properties();
    try (Reader file = Files.newBufferedReader(keys.resolve("admin.properties"))) {
      properties.load(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    properties.put("bootstrap.servers", servers);
    return properties;
  }

  @Test
  void theFirstUserAddsOthers() {
    assertThat(client("its secret\n", "users", "add", "billing").out()).contains("Added");
    assertThat(client("", "users", "list").out()).contains("admin", "billing", "SCRAM-SHA-256");
    assertThat(client("again\n", "users", "add", "billing").err()).contains("exists");
    assertThat(client("other\n", "users", "password", "billing").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("", "users", "remove", "billing").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("", "users", "remove", "billing").err()).contains("there is no user billing");
  }

  @Test
  void permissionsAreGrantedExplainedAndRevoked() {
    assertThat(
            client("", "acls", "allow", "--user", "shop", "--read", "orders*", "--group", "shop")
                .out()
                .lines())
        .containsExactly(
            "allow User:shop to read topic orders*", "allow User:shop to read group shop");
    assertThat(why("shop", "describe", "orders-eu").out())
        .contains("may describe topic orders-eu: the ACL 'allow User:shop to read topic orders*'");
    assertThat(why("admin", "write", "orders-eu").out()).contains("super.users");
    ToolRun denied = why("shop", "write", "orders-eu");
    assertThat(denied.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(denied.err()).contains("User:shop may not write topic orders-eu: no ACL allows it");
    for (String host : List.of("shop.example", "10.0.0.0/33")) {
      assertThat(
              client("", "acls", "deny", "--user", "shop", "--read", "x", "--host", host)
                  .exitCode())
          .as("a host that no client has: %s", host)
          .isEqualTo(ExitCode.USAGE);
    }
    assertThat(client("", "acls", "deny", "--user", "shop", "--read", "orders-eu").exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(why("shop", "read", "orders-eu").err())
        .contains("may not read", "deny User:shop to read topic orders-eu");

    assertThat(client("", "acls", "remove", "--user", "shop", "--read", "orders-eu").out())
        .contains("Removed: deny User:shop to read topic orders-eu");
    assertThat(client("", "acls", "remove", "--user", "shop").out().lines()).hasSize(2);
    assertThat(client("", "acls", "list", "--user", "shop").out()).contains("no ACLs");
  }

  @Test
  void theMonitoringGuideGrantsReadOnlyAccess() throws IOException {
    Path guide = Path.of(System.getProperty("ritsem.home", "."), "docs/guides/operate/monitor.md");
    Matcher command =
        Pattern.compile("ritsem acls allow --command-config \\S+ ([^`]+)")
            .matcher(Files.readString(guide));
    assertThat(command.find()).isTrue();
    String[] options = command.group(1).replaceAll("['\\\\]", "").strip().split("\\s+", -1);

    ToolRun run = client("", ToolRun.with(new String[] {"acls", "allow"}, options));

    assertThat(run.out().lines())
        .as(run.err())
        .containsExactlyInAnyOrder(
            "allow User:prometheus to describe the cluster",
            "allow User:prometheus to describe-configs the cluster",
            "allow User:prometheus to describe topic *",
            "allow User:prometheus to describe group *");
  }

  private ToolRun why(String user, String operation, String topic) {
    return client("", "acls", "why", "--user", user, "--operation", operation, "--topic", topic);
  }

  @Test
  void quotasAreSetListedAndRemoved() {
    assertThat(client("", "quotas", "set", "--user", "shop", "--produce", "1.5M").exitCode())
        .isEqualTo(ExitCode.OK);
    client("", "quotas", "set", "--client-defaults", "--fetch", "2k");

    assertThat(client("", "quotas", "list").out().lines().map(line -> line.replaceAll(" +", " ")))
        .contains(
            "user shop producer_byte_rate 1500000", "client-id (default) consumer_byte_rate 2000");
    assertThat(client("", "quotas", "remove", "--user", "shop").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("", "quotas", "remove", "--user", "shop").err()).contains("has no quotas");
    assertThat(client("", "quotas", "set", "--user", "shop", "--produce", "much").err())
        .contains("is not a valid amount");
  }

  @Test
  void tokensAreCreatedListedRenewedAndRemoved() {
    ToolRun created = client("", "tokens", "create", "--days", "2", "--renewer", "shop");
    assertThat(created.out()).as(created.err()).contains("User:admin");
    String id = created.out().lines().skip(1).findFirst().orElseThrow().split(" ", 2)[0];

    assertThat(client("", "tokens", "list").out()).contains(id, "User:shop");
    assertThat(client("", "tokens", "renew", id).out()).contains("valid until");
    assertThat(client("", "tokens", "remove", id).exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("", "tokens", "remove", id).err()).contains("there is no token");
  }

  @Test
  void allToolsAuthenticate() {
    assertThat(client("", "topics", "--create", "--topic", "rides").exitCode())
        .isEqualTo(ExitCode.OK);
    assertThat(client("", "topics", "--list").out()).contains("rides");
  }

  private ToolRun client(String input, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(
        List.of(
            "--bootstrap-server",
            servers,
            "--command-config",
            keys.resolve("admin.properties").toString()));
    return ToolRun.withInput(input, all.toArray(String[]::new));
  }
}
