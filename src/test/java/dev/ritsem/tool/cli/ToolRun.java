package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.output.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** A command line that a user could type, run in this JVM, with its exit code and what it wrote. */
public record ToolRun(int exitCode, String out, String err) {
  public static ToolRun of(String... arguments) {
    return withInput("", arguments);
  }

  static ToolRun withInput(String input, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ToolRun run = run(input, out, arguments);
    return new ToolRun(run.exitCode(), out.toString(StandardCharsets.UTF_8), run.err());
  }

  /** A command whose output goes into this stream. */
  static ToolRun into(OutputStream out, String... arguments) {
    return run("", out, arguments);
  }

  /** A command whose input a person types. */
  static ToolRun typed(String input, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ToolRun run = run(input, /* isTyped= */ true, out, arguments);
    return new ToolRun(run.exitCode(), out.toString(StandardCharsets.UTF_8), run.err());
  }

  private static ToolRun run(String input, OutputStream out, String... arguments) {
    return run(input, /* isTyped= */ false, out, arguments);
  }

  private static ToolRun run(String input, boolean isTyped, OutputStream out, String... arguments) {
    StringWriter err = new StringWriter();
    int exitCode =
        Ritsem.run(
            new Console(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, isTyped),
            new PrintWriter(err, true),
            arguments);
    return new ToolRun(exitCode, "", err.toString());
  }

  /** A command that talks to a broker. */
  static ToolRun at(String servers, String input, String command, String... options) {
    List<String> arguments = new ArrayList<>(List.of(command, "--bootstrap-server", servers));
    arguments.addAll(List.of(options));
    if (List.of("plan", "apply", "export").contains(command) && !arguments.contains("--worker")) {
      // A closed port, because any program may listen at the default one.
      arguments.addAll(List.of("--worker", "http://127.0.0.1:1"));
    }
    return withInput(input, arguments.toArray(String[]::new));
  }

  /** Some arguments and more. */
  static String[] with(String[] some, String... more) {
    return Stream.concat(Arrays.stream(some), Arrays.stream(more)).toArray(String[]::new);
  }
}
