package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The behaviour of {@code scripts/ritsem} for a new user. */
@Timeout(600)
class LauncherIT {
  private static final long COMMAND_SECONDS = 300;
  private static final String CLUSTER_SECONDS = "240";

  @TempDir Path directory;

  private final int port = FreePorts.next();
  private Path launcher = Checkout.root().resolve("scripts/ritsem");

  /** The commands' environment variables, in addition to this process's own. */
  private final Map<String, String> environment = new HashMap<>();

  private record Run(int exitCode, String out, String err) {}

  @BeforeAll
  static void prepareArchives() {
    for (ClassArchive archive : ClassArchive.values()) {
      archive.prepare();
    }
  }

  @AfterEach
  void leaveNoNode() throws Exception {
    ritsem("", "stop");
    if (Files.isSymbolicLink(launcher)) {
      Files.delete(launcher);
    }
  }

  @Test
  void aNodeInTheBackgroundAnswersIsFoundUsedAndStopped() throws Exception {
    startUseAndStopANode();
  }

  /** The default tier runs without class archives, like a user's first commands. */
  @Test
  @Tag("pre-merge")
  void theSameWorksWithClassArchives() throws Exception {
    startUseAndStopANode();
  }

  private void startUseAndStopANode() throws Exception {
    int jmxPort = FreePorts.next();
    environment.put("RITSEM_NODE_OPTS", jmxOptionsOfGuide(jmxPort));
    Run started = startInBackground();
    assertThat(started.exitCode()).as(started.err()).isZero();
    Patience.await("JMX has what the guide promises", () -> !groupBeans(jmxPort).isEmpty());
    assertThat(started.out()).contains("localhost:" + port, "ritsem.log");
    String log = Files.readString(data().resolve("ritsem.log"));
    assertThat(log).contains("Transitioning from RECOVERY to RUNNING", "Started node 1 of cluster");
    // A busy machine may cause warnings.
    assertThat(log.lines().filter(line -> !line.contains(" WARN ")))
        .as("a start is read at a glance")
        .hasSizeLessThanOrEqualTo(10);
    Run status = ritsem("", "health", "--local", "--data", data().toString());
    assertThat(status.exitCode()).isZero();
    assertThat(status.out()).contains("Node 1: running");
    assertThat(startInBackground().exitCode()).as("a second node on the same data").isEqualTo(4);

    assertThat(client("topics", "--create", "--topic", "rides", "--partitions", "2").exitCode())
        .isZero();
    assertThat(client("topics", "--create", "--topic", "rides").err()).contains("rides");
    Path classes = directory.resolve("classes");
    environment.put("RITSEM_OPTS", "-Xlog:class+load:file=" + classes);
    assertThat(ritsem("", "topics", "--list").out().lines())
        .as("finds the node that was started from here")
        .contains("rides");
    environment.remove("RITSEM_OPTS");
    assertThat(Files.readString(classes))
        .as("a quick command does without actors, event loops and a log")
        .contains("dev.ritsem.tool.cli.topic.TopicsCommand")
        .doesNotContain("akka.actor.ActorSystem", "io.netty.channel.nio", "ch.qos.logback");
    assertThat(client("topics", "--describe", "--topic", "rides").out())
        .contains("PartitionCount: 2");
    Run produced =
        ritsem(
            "a:1\nb:2\n",
            "produce",
            "--bootstrap-server",
            "127.0.0.1:" + port,
            "--topic",
            "rides",
            "--property",
            "parse.key=true",
            "--property",
            "key.separator=:");
    assertThat(produced.exitCode()).as(produced.err()).isZero();
    Run consumed =
        client(
            "consume",
            "--topic",
            "rides",
            "--from-beginning",
            "--until-end",
            "--property",
            "print.key=true");
    assertThat(consumed.out().lines()).containsExactlyInAnyOrder("a\t1", "b\t2");

    assertThat(ritsem("", "health", "--local").out()).contains("Node 1: running");
    Run stopped = ritsem("", "stop");
    assertThat(stopped.exitCode()).isZero();
    assertThat(stopped.out()).contains("Node 1").contains("has stopped");
    assertThat(ritsem("", "health", "--local", "--data", data().toString()).out())
        .contains("No node");
    assertThat(data().resolve(".kafka_cleanshutdown")).exists();
    assertThat(data().resolve("ritsem.log"))
        .content()
        .contains("Stopped")
        .doesNotContain(" ERROR ");
  }

  @Test
  @Tag("pre-merge")
  void theFirstOfThreeNodesNamesTheMissingOnesAndCanBeStopped() throws Exception {
    Run started =
        ritsem(
            "",
            "start",
            "--daemon",
            "--set",
            "listeners=PLAINTEXT://127.0.0.1:" + port,
            "--set",
            "log.dirs=" + data(),
            "--set",
            "controller.quorum.voters=1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d"
                .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next()));

    assertThat(started.exitCode()).as(started.err()).isZero();
    assertThat(started.out()).contains("waiting for nodes 2, 3");
    Run status = ritsem("", "health", "--local", "--data", data().toString());
    assertThat(status.exitCode()).isEqualTo(1);
    assertThat(status.out()).contains("Node 1: waiting for nodes 2, 3");
    assertThat(ritsem("", "stop", "--data", data().toString()).out()).contains("has stopped");
  }

  @Test
  @Tag("pre-merge")
  void aClusterRestartsAlsoWithSpacesInItsPaths() throws Exception {
    Path tools = Files.createDirectories(directory.resolve("my tools"));
    launcher = Files.createSymbolicLink(tools.resolve("ritsem"), launcher);
    String data = directory.resolve("my data").toString();
    Run up =
        ritsem(
            "",
            "cluster",
            "up",
            "--nodes",
            "1",
            "--port",
            Integer.toString(port),
            "--cluster-port",
            Integer.toString(FreePorts.next()),
            "--data",
            data,
            "--timeout",
            CLUSTER_SECONDS);
    assertThat(up.exitCode()).as(up.err()).isZero();

    long pid = Long.parseLong(Files.readAllLines(Path.of(data, "node-1", "ritsem.pid")).get(0));
    ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    Run again = ritsem("", "cluster", "up", "--data", data, "--timeout", CLUSTER_SECONDS);

    assertThat(again.exitCode()).as(again.err()).isZero();
    assertThat(again.out()).contains("bootstrap.servers=localhost:" + port);
    assertThat(ritsem("", "health", "--local").out())
        .as("finds the cluster that was started from here")
        .contains("Node 1: running");
    assertThat(ritsem("", "cluster", "down").out()).contains("has stopped");
  }

  @Test
  void aSettingThatDoesNotExistStopsTheStartInOneLine() throws Exception {
    Path file = Files.writeString(directory.resolve("typo.properties"), "\nnode.ib=1\n");

    Run run = ritsem("", "start", "--config", file.toString());

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(run.err())
        .contains("node.ib = '1'", "typo.properties:2", "did you mean node.id?")
        .doesNotContain("\tat ");
  }

  @Test
  @Tag("pre-merge")
  void aClientWithoutABrokerReportsIt() throws Exception {
    Run run = client("topics", "--list", "--timeout", "2");

    assertThat(run.exitCode()).isEqualTo(5);
    assertThat(run.err()).isNotEmpty().doesNotContain("\tat ");
  }

  @Test
  @Tag("pre-merge")
  void theDemonstrationComparesAllBytesAndRemovesItsData() throws Exception {
    Path file = directory.resolve("binary");
    byte[] bytes = new byte[300_000];
    new java.util.Random(7).nextBytes(bytes);
    Files.write(file, bytes);

    Run run = ritsem("", "demo", "--file", file.toString(), "--chunk-size", "1000");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out()).contains("equal", "301 records", "demo-");
    Run kept =
        ritsem(
            "", "demo", "--file", file.toString(), "--data", directory.resolve("kept").toString());
    assertThat(kept.exitCode()).isZero();
    try (var logs = Files.walk(directory.resolve("kept"))) {
      Path segment =
          logs.filter(path -> path.toString().matches(".*demo-.*\\.log"))
              .filter(path -> path.toFile().length() > 0)
              .findFirst()
              .orElseThrow();
      assertThat(ritsem("", "log", "dump", segment.toString()).out()).contains("isvalid: true");
    }
  }

  private static String jmxOptionsOfGuide(int port) throws IOException {
    Matcher options =
        Pattern.compile("RITSEM_NODE_OPTS=\"([^\"]+)\"")
            .matcher(Files.readString(Checkout.root().resolve("docs/guides/operate/monitor.md")));
    assertThat(options.find()).isTrue();
    return options.group(1).replace("9999", Integer.toString(port));
  }

  @SuppressWarnings("BanJNDI") // The address is that of the test's own node.
  private static Set<ObjectName> groupBeans(int port) throws Exception {
    JMXServiceURL url =
        new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:%d/jmxrmi".formatted(port));
    try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
      return connector
          .getMBeanServerConnection()
          .queryNames(new ObjectName("kafka.server:type=group-coordinator-metrics,*"), null);
    }
  }

  private Path data() {
    return directory.resolve("data");
  }

  private Run startInBackground() throws Exception {
    return ritsem(
        "", "start", "--daemon", "--port", Integer.toString(port), "--data", data().toString());
  }

  private Run client(String command, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(command, "--bootstrap-server", "127.0.0.1:" + port));
    all.addAll(List.of(arguments));
    return ritsem("", all.toArray(String[]::new));
  }

  private Run ritsem(String input, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(launcher.toString());
    command.addAll(List.of(arguments));
    Path out = Files.createTempFile(directory, "out", "");
    Path err = Files.createTempFile(directory, "err", "");
    Path in = Files.createTempFile(directory, "in", "");
    Files.writeString(in, input, StandardOpenOption.TRUNCATE_EXISTING);
    // A separate working directory, because commands look there for running nodes.
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().remove("RITSEM_BOOTSTRAP_SERVERS");
    builder.environment().putAll(environment);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = ChildGuard.start(builder);
    try {
      assertThat(process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS))
          .as("%s ends", command)
          .isTrue();
    } finally {
      // Not the descendants: what --daemon started is to stay.
      process.destroyForcibly();
    }
    return new Run(
        process.exitValue(),
        Files.readString(out, StandardCharsets.UTF_8),
        Files.readString(err, StandardCharsets.UTF_8));
  }
}
