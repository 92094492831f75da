package dev.ritsem.broker.log;

import java.io.IOException;

/**
 * Data that another package derives from a log's records and keeps in its directory, such as the
 * key index.
 */
public interface LogAttachment {
  /**
   * Forgets the records from an offset on. Called after they are hidden from readers, and before
   * they are removed. Blocks.
   */
  void truncateTo(long offset) throws IOException;

  /** The log is closed. Waits for work in progress, and touches no file afterwards. */
  void close();
}
