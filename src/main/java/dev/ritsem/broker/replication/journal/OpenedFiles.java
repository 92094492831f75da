package dev.ritsem.broker.replication.journal;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Files that were opened, or the reason why they could not be. A plugin keeps the reason instead of
 * failing to start, so that recovering actors fail at once and not after a timeout. The next use
 * tries again.
 */
final class OpenedFiles<T> {
  private final String what;
  private final Callable<T> open;
  private @Nullable T files;
  private @Nullable Exception failure;

  private OpenedFiles(String what, Callable<T> open) {
    this.what = what;
    this.open = open;
  }

  /**
   * @param what the name of the files in the error message: "the journal"
   */
  static <T> OpenedFiles<T> attempt(String what, Callable<T> open) {
    OpenedFiles<T> opened = new OpenedFiles<>(what, open);
    opened.tryToOpen();
    return opened;
  }

  private void tryToOpen() {
    try {
      files = open.call();
      failure = null;
    } catch (Exception e) {
      failure = e;
    }
  }

  @Nullable Exception failure() {
    return failure;
  }

  /**
   * @throws IOException if they could not be opened
   */
  T get() throws IOException {
    if (files == null) {
      tryToOpen();
    }
    if (files == null) {
      throw new IOException(what + " could not be opened", failure);
    }
    return files;
  }

  /** The files if they are open, without another attempt. */
  @Nullable T ifOpen() {
    return files;
  }

  /** The files must not be used any more; the next use opens them again. */
  void discard() {
    files = null;
  }
}
