package dev.ritsem.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file with the output of one test class. Unbuffered, so it is complete if the JVM dies. */
final class TestLog implements AutoCloseable {
  private static final int TAIL_BYTES_MAX = 256 * 1024;

  private final Path file;
  private final PrintStream stream;

  /** Creates the file and its directory, or empties the file of an earlier run. */
  TestLog(Path file) {
    this.file = file;
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      // Files.newOutputStream would be closed as soon as an interrupted thread prints.
      stream = new PrintStream(file.toFile(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create " + file, e);
    }
  }

  Path file() {
    return file;
  }

  PrintStream stream() {
    return stream;
  }

  /** The number of bytes written so far. */
  long size() {
    return file.toFile().length();
  }

  /** The last lines of what was written from this byte position on. */
  List<String> tail(long from, int linesMax) {
    try (InputStream bytes = Files.newInputStream(file)) {
      bytes.skipNBytes(Math.max(from, size() - TAIL_BYTES_MAX));
      List<String> lines = new String(bytes.readNBytes(TAIL_BYTES_MAX), UTF_8).lines().toList();
      return lines.subList(Math.max(0, lines.size() - linesMax), lines.size());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  @Override
  public void close() {
    stream.close();
  }
}
