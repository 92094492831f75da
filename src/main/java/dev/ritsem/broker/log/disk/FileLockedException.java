package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Another process holds a lock file. */
public final class FileLockedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String holder;

  /**
   * @param holder the process that holds it, for the message
   */
  public FileLockedException(Path file, String holder) {
    super("%s is locked by %s".formatted(file, holder));
    this.holder = holder;
  }

  public String holder() {
    return holder;
  }
}
