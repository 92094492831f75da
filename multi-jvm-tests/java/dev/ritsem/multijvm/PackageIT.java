package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.testkit.FreePorts;
import dev.ritsem.tool.connect.ConnectDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The packages that {@code mvn package -Pquick} makes, unpacked into a plain directory. No
 * container engine is needed: the start script of the image runs here as it does there.
 */
@Tag("pre-merge")
@Timeout(600)
class PackageIT {
  private static final Duration START_LIMIT = Duration.ofMinutes(3);
  private static final String CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";

  @TempDir Path directory;

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @Test
  void theImagesStartScriptAcceptsTheVariablesOfTestcontainersAndNeedsNoJava() throws Exception {
    Path home = unpack(true);
    Path data = directory.resolve("data");
    int port = FreePorts.next();
    int brokers = FreePorts.next();
    int controller = FreePorts.next();
    Map<String, String> variables =
        Map.of(
            "KAFKA_NODE_ID", "1",
            "KAFKA_PROCESS_ROLES", "broker,controller",
            "KAFKA_LISTENERS",
                "PLAINTEXT://127.0.0.1:%d,BROKER://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                    .formatted(port, brokers, controller),
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
                "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "KAFKA_INTER_BROKER_LISTENER_NAME", "BROKER",
            "KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER",
            "KAFKA_CONTROLLER_QUORUM_VOTERS", "1@127.0.0.1:" + controller,
            "KAFKA_LOG_DIRS", data.toString(),
            "KAFKA_HEAP_OPTS", "-Xmx256m",
            "CLUSTER_ID", CLUSTER_ID);

    List<String> start = clean(home, variables);
    start.add(home.resolve("conf/docker/run").toString());
    RunningProgram node = ExternalProgram.start(start.toArray(String[]::new));
    try {
      Deadline.in(START_LIMIT)
          .await(
              "the log line for which Testcontainers waits",
              () -> node.said().contains("Transitioning from RECOVERY to RUNNING"),
              node::said);
      assertThat(node.said()).contains("cluster " + CLUSTER_ID);
      assertThat(node.said()).as("the JVM is silent").doesNotContain("WARNING:", "VM warning");
      assertThat(ProcessHandle.current().descendants())
          .as("runs with the Java of the package")
          .anySatisfy(process ->
              assertThat(process.info().command())
                  .hasValueSatisfying(command -> assertThat(command).startsWith(home.toString())));
      String server = "127.0.0.1:" + port;
      tool(home, "", "topics", "--bootstrap-server", server, "--create", "--topic", "rides");
      tool(home, "hello\n", "produce", "--bootstrap-server", server, "--topic", "rides");
      Verdict read =
          tool(
              home,
              "",
              "consume",
              "--bootstrap-server",
              server,
              "--topic",
              "rides",
              "--from-beginning",
              "--until-end");
      assertThat(read.out()).isEqualToIgnoringNewLines("hello");
    } finally {
      node.kill();
    }
  }

  /** Debezium, for one, uses the module {@code java.compiler}. */
  @Test
  void theBundledJavaHasAllStandardModulesForPlugins() throws Exception {
    String java = unpack(true).resolve("runtime/bin/java").toString();

    assertThat(ExternalProgram.command("", java, "--list-modules").mustSucceed().out())
        .contains("java.se@", "java.compiler@");
  }

  @Test
  void thePackageWithoutJavaRunsWithThatOfTheMachine() throws Exception {
    Path home = unpack(false);

    assertThat(home.resolve("runtime")).doesNotExist();
    assertThat(tool(home, "", "--version").out()).startsWith("ritsem " + Checkout.version());
    assertThat(home.resolve("conf/systemd/ritsem.service"))
        .content()
        .contains("ExecStart=/opt/ritsem/bin/ritsem start");
  }

  @Test
  @Tag("nightly")
  void aWorkerStartsFromTheArchiveOfConnectWithoutARepository() throws Exception {
    extract(".*-connect", "run mvn package -Pconnect");
    Path home = unpack(true);
    String connect = directory.resolve("connect").toString();
    RealNode node = nodes.start(directory.resolve("node"), NodeOptions.defaults());
    Path runtime = new ConnectDirectory(Path.of(connect)).runtime();
    assertThat(runtime).as("Kafka Connect before its first use").isNotEmptyDirectory();

    try {
      tool(
          home,
          "",
          "connect",
          "start",
          "--daemon",
          "--dir",
          connect,
          "--bootstrap-server",
          node.bootstrap(),
          "--listen",
          "127.0.0.1:" + FreePorts.next(),
          "--repository",
          "http://127.0.0.1:" + FreePorts.next());
      tool(home, "", "connect", "list", "--dir", connect);
    } finally {
      tool(home, "", "connect", "stop", "--dir", connect);
    }
  }

  /**
   * Extracts an archive of the build.
   *
   * @param name a regular expression, without the suffix
   * @param remedy if there is none
   */
  private void extract(String name, String remedy) throws IOException {
    try (Stream<Path> files = Files.list(Checkout.root().resolve("target"))) {
      List<Path> archives =
          files.filter(file -> file.toString().matches(name + "\\.tar\\.gz")).toList();
      assumeTrue(!archives.isEmpty(), "no such archive: " + remedy);
      ExternalProgram.command(
              "", "tar", "xzf", archives.get(0).toString(), "-C", directory.toRealPath().toString())
          .mustSucceed();
    }
  }

  private Path unpack(boolean withJava) throws IOException {
    extract(withJava ? ".*-with-java" : ".*(?<!-with-java|-connect)", "run mvn package -Pquick");
    try (Stream<Path> unpacked = Files.list(directory.toRealPath())) {
      return unpacked
          .filter(path -> path.getFileName().toString().startsWith("ritsem-"))
          .findFirst()
          .orElseThrow();
    }
  }

  private static Verdict tool(Path home, String input, String... arguments) {
    List<String> command = clean(home, Map.of());
    command.add(home.resolve("bin/ritsem").toString());
    command.addAll(List.of(arguments));
    return ExternalProgram.command(input, command.toArray(String[]::new)).mustSucceed();
  }

  /**
   * A command prefix for an environment without Maven and, if the package has one, without a JDK.
   */
  private static List<String> clean(Path home, Map<String, String> variables) {
    List<String> command = new ArrayList<>(List.of("env", "-i", "PATH=/usr/bin:/bin"));
    if (!Files.exists(home.resolve("runtime"))) {
      command.add("JAVA_HOME=" + System.getProperty("java.home"));
    }
    // The class archives would take longer to write than this test runs.
    command.add("RITSEM_CDS=off");
    variables.forEach((name, value) -> command.add(name + "=" + value));
    return command;
  }
}
