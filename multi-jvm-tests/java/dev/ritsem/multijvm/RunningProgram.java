package dev.ritsem.multijvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A {@link ExternalProgram} program that runs until the end of its standard input, or {@code kill
 * -9}. Not thread-safe: used by the test's thread.
 */
public final class RunningProgram {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(90);

  private final List<String> command;
  private final Path out;
  private final Process process;

  private RunningProgram(List<String> command, Path out, Process process) {
    this.command = List.copyOf(command);
    this.out = out;
    this.process = process;
  }

  static RunningProgram start(List<String> command) {
    try {
      Path out = Files.createTempFile("external", ".out");
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.redirectErrorStream(true).redirectOutput(out.toFile());
      return new RunningProgram(command, out, ChildGuard.start(builder));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run " + command, e);
    }
  }

  /** Returns when it has printed that line. */
  public void awaitLine(String line, Duration limit) {
    Deadline.in(limit)
        .await(
            "it says " + line + ", or has ended",
            () -> said().lines().anyMatch(line::equals) || !process.isAlive(),
            this::said);
    if (said().lines().noneMatch(line::equals)) {
      throw new AssertionError("it has ended: " + said());
    }
  }

  /**
   * Sends a line to its standard input.
   *
   * @param answer how the line begins that answers it
   * @return the rest of that line
   */
  public String ask(String question, String answer, Duration limit) {
    long known = said().lines().count();
    try {
      process.getOutputStream().write((question + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException("it has ended: " + said(), e);
    }
    Deadline.in(limit)
        .await("an answer to " + question, () -> answer(answer, known).isPresent(), this::said);
    return answer(answer, known).orElseThrow();
  }

  /** The rest of the first whole line after some known ones that begins so. */
  private Optional<String> answer(String beginning, long known) {
    String said = said();
    return said.substring(0, said.lastIndexOf('\n') + 1)
        .lines()
        .skip(known)
        .filter(line -> line.startsWith(beginning))
        .map(line -> line.substring(beginning.length()))
        .findFirst();
  }

  public long pid() {
    return process.pid();
  }

  /** Its output so far, on standard output and standard error. */
  public String said() {
    try {
      return Files.exists(out) ? Files.readString(out) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Closes its input, and waits for the end of the process. */
  public Verdict finish() {
    try {
      process.getOutputStream().close();
      if (!process.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError("it does not end: " + said());
      }
      return new Verdict(command, process.exitValue(), said(), "").mustSucceed();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Waits for the end of a program that ends by itself, and returns its exit code. */
  public int awaitEnd(Duration limit) {
    Deadline.in(limit).await("it ends", () -> !process.isAlive(), this::said);
    return process.exitValue();
  }

  /** {@code SIGTERM}, and waits for the end. */
  public void terminate() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(STOP_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("it does not end: " + said());
    }
    kill();
  }

  /** {@code SIGSTOP}. */
  public void pause() {
    ChildGuard.signal(process.pid(), "STOP");
  }

  /** {@code SIGCONT}. */
  public void resume() {
    ChildGuard.signal(process.pid(), "CONT");
  }

  /** {@code kill -9}, if it still runs. */
  public void kill() {
    ChildGuard.end(process);
    try {
      Files.deleteIfExists(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
