package dev.ritsem.broker.log.disk;

import dev.ritsem.base.file.FileFaults;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A file with invalid content. Derived files are rebuilt. */
public final class CorruptFileException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  public CorruptFileException(Path file, String reason) {
    super(file + ": " + reason);
    this.reason = reason;
  }

  /**
   * The exception for a failed read of a derived file. A file that the disk cannot read is as good
   * as corrupt, unless the process has only lacked file handles or memory.
   */
  public static IOException unlessPassing(Path file, IOException failure) {
    if (failure instanceof CorruptFileException || FileFaults.isPassing(failure)) {
      return failure;
    }
    IOException corrupt =
        new CorruptFileException(
            file,
            failure instanceof NoSuchFileException
                ? "it is missing"
                : "it cannot be read: " + FileFaults.explain(failure));
    corrupt.initCause(failure);
    return corrupt;
  }

  /** What is wrong, without the name of the file. */
  public String reason() {
    return reason;
  }
}
