package dev.ritsem.broker.log.disk;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state on disk is unknown: a flush failed, or the rest of a failed append could not be
 * removed. The log acknowledges nothing more. The replica stays offline until it is opened again
 * and recovers the files.
 */
public final class BrokenLogException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BrokenLogException(Path directory, String reason, @Nullable Throwable cause) {
    super("The log in %s is broken: %s".formatted(directory, reason), cause);
  }
}
