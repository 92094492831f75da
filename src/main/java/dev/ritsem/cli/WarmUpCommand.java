package dev.ritsem.cli;

import dev.ritsem.cli.demo.DemoNode;
import dev.ritsem.cli.tool.Console;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.config.Settings;
import dev.ritsem.node.NodeSettings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.node.akka.AkkaDefaults;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ServerSocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Does in one process a little of all that a node and its tools do, so that the JVM has loaded
 * their classes when the launcher has it write the class archive. Prepares {@link AkkaDefaults}
 * too.
 */
@Command(
    name = WarmUpCommand.NAME,
    hidden = true,
    description = "Load the classes of a node and its tools; for the launcher's class archive.")
final class WarmUpCommand extends RitsemCommand {
  static final String NAME = "warm-up";

  private static final String TOPIC = "warm-up";

  private static final List<String> TOOLS =
      List.of(
          "topics --list",
          "topics --create --topic " + TOPIC,
          "topics --describe --topic " + TOPIC,
          "configs --describe --topic " + TOPIC,
          "groups --list --state",
          "groups --describe --timeout 1 --group " + TOPIC,
          "transactions list --timeout 1",
          "health --timeout 1",
          "find --timeout 1 " + TOPIC,
          "why --timeout 1 " + TOPIC);

  private static final Pattern PASSWORD = Pattern.compile("password=\"([^\"]+)\"");

  private static final List<String> PAGES = List.of("/api/topics", "/api/health", "/metrics");

  private static final int NODES = 3;
  private static final Duration RETRY = Duration.ofMillis(50);
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @Option(names = "--clustered", description = "Those of a node of a cluster.")
  private boolean clustered;

  @Option(names = "--tools", description = "Those of the commands without streams.")
  private boolean tools;

  @Override
  public Integer call() throws Exception {
    if (tools) {
      useTools();
      return ExitCode.OK;
    }
    AkkaDefaults.prepare();
    try {
      // It runs beside other work, with the lowest priority.
      CompletableFuture.runAsync(this::load, task -> new Thread(task, NAME).start())
          .get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      return ExitCode.OK;
    } catch (TimeoutException e) {
      throw new ToolException(ExitCode.FAILED, "the classes were not loaded within " + LIMIT);
    } catch (ExecutionException e) {
      throw new ToolException(ExitCode.FAILED, "the classes cannot be loaded: " + e.getCause());
    }
  }

  private void load() {
    try {
      run("start", "--help");
      if (clustered) {
        useCluster();
        return;
      }
      String http = freeAddress();
      try (DemoNode node = DemoNode.start(null, 1, Map.of("ritsem.http.address", http))) {
        use(node.bootstrap());
        PAGES.forEach(page -> request(http, page));
      }
      run("status");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Requests a page of the node's HTTP server, which begins to listen a moment after the node. */
  private static void request(String address, String page) {
    int colon = address.lastIndexOf(':');
    while (true) {
      try (Socket socket =
          new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))) {
        socket
            .getOutputStream()
            .write(
                "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                    .formatted(page, address)
                    .getBytes(StandardCharsets.US_ASCII));
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        return;
      } catch (ConnectException e) {
        new CompletableFuture<Void>()
            .completeOnTimeout(null, RETRY.toMillis(), TimeUnit.MILLISECONDS)
            .join();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  // Some calls fail, because the broker returns little; their classes are loaded by then.
  private void useTools() throws IOException, GeneralSecurityException {
    CredentialCache.Cache<ScramCredential> users =
        new CredentialCache()
            .createCache(WarmUpBroker.SCRAM.mechanismName(), ScramCredential.class);
    try (WarmUpBroker broker = new WarmUpBroker(TOPIC, ServerSocketFactory.getDefault(), users)) {
      for (String commandLine : TOOLS) {
        runTool(commandLine + " --bootstrap-server " + broker.address());
      }
    }
    runTool("status");
    useSecuredTool(users);
  }

  /** With the files that {@code secure init} writes. */
  private void useSecuredTool(CredentialCache.Cache<ScramCredential> users)
      throws IOException, GeneralSecurityException {
    Path directory = Files.createTempDirectory("ritsem-warm-up-");
    try {
      Path keys = directory.resolve("secure");
      if (runTool("secure init --directory " + keys) != ExitCode.OK) {
        // A runtime without keytool: the archive has no classes for secured brokers.
        return;
      }
      Path client = keys.resolve("admin.properties");
      Matcher password = PASSWORD.matcher(Files.readString(client));
      if (!password.find()) {
        throw new IllegalStateException("no password in " + client);
      }
      users.put(
          "admin",
          new ScramFormatter(WarmUpBroker.SCRAM)
              .generateCredential(password.group(1), WarmUpBroker.SCRAM.minIterations()));
      try (DefaultSslEngineFactory tls = new DefaultSslEngineFactory()) {
        tls.configure(
            new ConfigDef()
                .withClientSslSupport()
                .parse(
                    Map.of(
                        SslConfigs.SSL_KEYSTORE_TYPE_CONFIG,
                        DefaultSslEngineFactory.PEM_TYPE,
                        SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG,
                        keys.resolve("node.pem").toString())));
        try (WarmUpBroker broker =
            new WarmUpBroker(TOPIC, tls.sslContext().getServerSocketFactory(), users)) {
          int exitCode =
              runTool(
                  "topics --list --command-config %s --bootstrap-server %s"
                      .formatted(client, broker.address()));
          if (exitCode != ExitCode.OK) {
            throw new ToolException(ExitCode.FAILED, "a tool cannot log in: " + exitCode);
          }
        }
      }
    } finally {
      DemoNode.deleteTree(directory);
    }
  }

  private static int runTool(String commandLine) {
    return Ritsem.run(console(), new PrintWriter(Writer.nullWriter()), commandLine.split(" ", -1));
  }

  private static Console console() {
    byte[] lines = "one\ntwo\n".getBytes(StandardCharsets.UTF_8);
    return new Console(new ByteArrayInputStream(lines), OutputStream.nullOutputStream());
  }

  /** A node loads many of its classes only with its first client. */
  private void useCluster() throws IOException {
    Path data = Files.createTempDirectory("ritsem-warm-up-");
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      voters.add(id + "@" + freeAddress());
    }
    String http = freeAddress();
    List<CompletableFuture<RitsemNode>> nodes =
        voters.stream()
            .map(voter -> settings(voters, voter, data, voter.equals(voters.get(0)) ? http : ""))
            .map(settings -> RitsemNode.start(settings).toCompletableFuture())
            .toList();
    CompletableFuture.allOf(nodes.toArray(CompletableFuture[]::new)).join();
    use(nodes.get(0).join().bootstrapServers(), "--replication-factor", Integer.toString(NODES));
    PAGES.forEach(page -> request(http, page));
    CompletableFuture.allOf(
            nodes.stream()
                .map(node -> node.join().stop().toCompletableFuture())
                .toArray(CompletableFuture[]::new))
        .join();
    DemoNode.deleteTree(data);
  }

  private static Settings settings(List<String> voters, String voter, Path data, String http) {
    int at = voter.indexOf('@');
    String id = voter.substring(0, at);
    return NodeSettings.of(
        Map.of(
            "node.id",
            id,
            "listeners",
            "PLAINTEXT://127.0.0.1:0",
            "log.dirs",
            data.resolve(id).toString(),
            "ritsem.cluster.address",
            voter.substring(at + 1),
            "controller.quorum.voters",
            String.join(",", voters),
            "ritsem.http.address",
            http,
            "offsets.topic.num.partitions",
            "1"));
  }

  private static String freeAddress() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  private void use(String servers, String... ofTopic) {
    run(
        Stream.concat(
                Stream.of("topics", "--bootstrap-server", servers, "--create", "--topic", TOPIC),
                Stream.of(ofTopic))
            .toArray(String[]::new));
    run("topics", "--bootstrap-server", servers, "--describe");
    run("configs", "--bootstrap-server", servers, "--describe", "--topic", TOPIC, "--all");
    run("produce", "--bootstrap-server", servers, "--topic", TOPIC);
    run(
        "consume",
        "--bootstrap-server",
        servers,
        "--topic",
        TOPIC,
        "--from-beginning",
        "--until-end");
    run(
        "consume",
        "--bootstrap-server",
        servers,
        "--topic",
        TOPIC,
        "--group",
        TOPIC,
        "--from-beginning",
        "--max-messages",
        "2");
    run("groups", "--bootstrap-server", servers, "--describe", "--group", TOPIC);
    run("topics", "--bootstrap-server", servers, "--delete", "--topic", TOPIC);
  }

  private void run(String... arguments) {
    int exitCode = Ritsem.run(console(), new PrintWriter(err(), true), arguments);
    if (exitCode != ExitCode.OK && !arguments[0].equals("status")) {
      throw new ToolException(ExitCode.FAILED, String.join(" ", arguments) + " failed");
    }
  }
}
