package dev.ritsem.tool.cli.output;

import dev.ritsem.base.LetterCase;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * Standard input and output of the process, for commands that read and write bytes.
 *
 * @param in standard input
 * @param out standard output; buffered, to be flushed by the writer
 * @param isTyped whether a person types the input on a terminal
 */
public record Console(InputStream in, OutputStream out, boolean isTyped) {
  private static final Set<String> YES = Set.of("y", "yes");

  /** A console that no person types on. */
  public Console(InputStream in, OutputStream out) {
    this(in, out, /* isTyped= */ false);
  }

  /** Asks a question and reads a line; empty at the end of the input. */
  public Optional<Boolean> confirm(PrintWriter prompt, String question) {
    prompt.printf("%s [y/N] ", question);
    prompt.flush();
    try {
      return Optional.ofNullable(
              new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine())
          .map(answer -> YES.contains(LetterCase.lower(answer.strip())));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the answer", e);
    }
  }
}
