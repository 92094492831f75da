package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * An operation on a log's files failed, and the log is unchanged. The message names the file or
 * directory and the operation. Clients get KAFKA_STORAGE_ERROR.
 */
public final class LogIoException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LogIoException(String operation, Path path, IOException cause) {
    super("Cannot %s %s: %s".formatted(operation, path, cause), cause);
  }
}
