package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.node.demo.DemoNode;
import dev.ritsem.tool.cli.output.Console;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ServerSocketFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The training run for the class archive of the tools, and the client of a node's training run
 * ({@link dev.ritsem.tool.cli.node.process.NodeWarmUp}).
 */
@Command(
    name = WarmUpCommand.NAME,
    hidden = true,
    description = "Load the classes of the tools; for the launcher's class archive.")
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
          "health --timeout 1 " + TOPIC);

  private static final List<String> CLIENT =
      List.of(
          "topics --create --if-not-exists --partitions 3 --topic %s",
          "produce --topic %s",
          "consume --topic %s --from-beginning --until-end",
          "consume --topic %s --group %<s --from-beginning --max-messages 2 --timeout-ms 60000");
  private static final Pattern PASSWORD = Pattern.compile("password=\"([^\"]+)\"");

  @Option(names = "--tools", description = "Run the commands that use no streams.")
  private boolean tools;

  @Option(names = "--streams", description = "Produce and consume with an embedded node.")
  private boolean streams;

  @Option(
      names = "--client-of",
      paramLabel = "HOST:PORT",
      description = "Produce and consume with this node.")
  private @Nullable String node;

  @Override
  public Integer call() throws Exception {
    if (tools) {
      useTools();
    }
    if (streams) {
      run("start --help");
      try (DemoNode embedded = DemoNode.start(null, 1)) {
        use(embedded.bootstrap());
      }
    }
    if (node != null) {
      use(node);
    }
    return ExitCode.OK;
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
    runTool("health --local");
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

  /** Can be repeated with the same node. */
  private void use(String servers) {
    for (String commandLine : CLIENT) {
      run(commandLine.formatted(TOPIC) + " --bootstrap-server " + servers);
    }
  }

  private void run(String commandLine) {
    if (Ritsem.run(console(), new PrintWriter(err(), true), commandLine.split(" ", -1))
        != ExitCode.OK) {
      throw new ToolException(ExitCode.FAILED, commandLine + " failed");
    }
  }
}
