package dev.ritsem.log.disk;

import java.io.IOException;
import java.nio.file.Path;

/** A file with invalid content. Derived files are rebuilt. */
public final class CorruptFileException extends IOException {
  private static final long serialVersionUID = 1L;

  public CorruptFileException(Path file, String reason) {
    super(file + ": " + reason);
  }
}
