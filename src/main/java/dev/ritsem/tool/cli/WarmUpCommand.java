package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.node.demo.DemoNode;
import dev.ritsem.tool.cli.node.process.StartRequest;
import dev.ritsem.tool.cli.output.Console;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

  /** Some commands fail, for example for a missing group; their classes are loaded by then. */
  private void useTools() throws IOException {
    try (DemoNode embedded = DemoNode.start(null, 1)) {
      for (String commandLine : TOOLS) {
        runTool(commandLine + " --bootstrap-server " + embedded.bootstrap());
      }
    }
    runTool("health --local");
    useSecuredTool();
  }

  /** With the files that {@code secure init} writes. */
  private void useSecuredTool() throws IOException {
    Path directory = Files.createTempDirectory("ritsem-warm-up-");
    try {
      Path keys = directory.resolve("secure");
      if (runTool("secure init --directory " + keys) != ExitCode.OK) {
        // A runtime without keytool: the archive has no classes for secured brokers.
        return;
      }
      // In place of conf/ritsem.conf, with which the node could join a real cluster.
      Path config = Files.createFile(directory.resolve("node.properties"));
      List<String> assignments = List.of("listeners=PLAINTEXT://localhost:0");
      try (DemoNode secured =
          DemoNode.start(new StartRequest(config, keys, assignments, false, null))) {
        run(
            "topics --list --command-config %s --bootstrap-server %s"
                .formatted(keys.resolve("admin.properties"), secured.bootstrap()));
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
