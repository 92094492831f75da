package dev.ritsem.tool.cli;

import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.tool.cli.command.Failures;
import dev.ritsem.tool.cli.node.process.NodeProcess;
import dev.ritsem.tool.cli.node.process.StartRequest;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.StandardOutput;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.protocol.ApiKeys;

/** The program that {@code scripts/ritsem} starts. */
public final class Main {
  /** Set by the launcher script if standard output is a pipe. */
  private static final String PIPE = "ritsem.pipe";

  /** Set by the launcher script if a person types the input. */
  private static final String TYPING = "ritsem.typing";

  private static final int OUTPUT_BUFFER_BYTES = 1 << 16;

  private Main() {}

  public static void main(String[] arguments) {
    Console console =
        new Console(
            System.in,
            new BufferedOutputStream(
                new StandardOutput(
                    new FileOutputStream(FileDescriptor.out), Boolean.getBoolean(PIPE)),
                OUTPUT_BUFFER_BYTES),
            Boolean.getBoolean(TYPING));
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    System.exit(
        StartRequest.readPlain(arguments)
            .map(request -> start(request, console, err))
            .orElseGet(() -> runTool(arguments, console, err)));
  }

  private static int runTool(String[] arguments, Console console, PrintWriter err) {
    if (arguments.length > 0 && Ritsem.usesBrokers(arguments[0])) {
      Thread loading = new Thread(Main::loadProtocol, "load-protocol");
      loading.setDaemon(true);
      loading.start();
    }
    return Ritsem.run(console, err, arguments);
  }

  // The settings of clients and the messages of all requests are a fifth of a tool's time: they are
  // initialized while the command line is read.
  private static void loadProtocol() {
    ConnectionKeys.BOOTSTRAP_SERVERS.name();
    ApiKeys.METADATA.latestVersion();
  }

  // Every failure ends in one line for the user and an exit code for the shell.
  private static int start(StartRequest request, Console console, PrintWriter err) {
    try {
      return NodeProcess.run(request, new PrintWriter(console.out(), true, StandardCharsets.UTF_8));
    } catch (Exception failure) {
      return Failures.report("ritsem start", NodeProcess.withExitCode(failure), false, err);
    }
  }
}
