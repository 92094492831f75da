package dev.ritsem.tool.cli.output;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code --output} option of every command that reports something. Results are records, {@link
 * JsonObject}s or collections of them. With JSON or YAML, nothing else may be written to standard
 * output.
 */
public final class OutputOption {
  public enum Format {
    TABLE,
    JSON,
    YAML;

    /** One result of a sequence: a line of JSON, or a YAML document. */
    public String element(Object value) {
      return this == YAML ? "---\n" + YamlText.of(value) : JsonOutput.line(value) + "\n";
    }
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json|yaml",
      description = "Output format (default: table).")
  private Format format = Format.TABLE;

  /** Copies a valid command line without this option, for a child process. */
  public static List<String> removeFrom(List<String> arguments) {
    List<String> kept = new ArrayList<>();
    for (Iterator<String> all = arguments.iterator(); all.hasNext(); ) {
      String argument = all.next();
      if (argument.equals("-o") || argument.equals("--output")) {
        all.next();
      } else if (!argument.matches("(-o=?|--output=)(?i:table|json|yaml)")) {
        kept.add(argument);
      }
    }
    return kept;
  }

  public Format format() {
    return format;
  }

  /** Whether the output is text for people, which the command formats itself. */
  public boolean isTable() {
    return format == Format.TABLE;
  }

  /** Prints the command's only result as indented JSON or as YAML. */
  public void print(Object value) {
    write(format == Format.YAML ? YamlText.of(value) : JsonOutput.indented(value) + "\n");
  }

  /** Prints one of several results as a line of JSON or as a YAML document. */
  public void printEach(Object value) {
    write(format.element(value));
  }

  /** Prints a result whose table form is a single sentence, such as a completed change. */
  public void report(String sentence, Object value) {
    if (isTable()) {
      write(sentence + "\n");
    } else {
      printEach(value);
    }
  }

  private void write(String text) {
    PrintWriter out = new SafeWriter(command.commandLine().getOut(), /* flushesLines= */ false);
    out.print(text);
    out.flush();
  }
}
