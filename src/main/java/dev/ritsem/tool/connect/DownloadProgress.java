package dev.ritsem.tool.connect;

/** Is notified of downloads, by one thread at a time. */
@FunctionalInterface
public interface DownloadProgress {
  /**
   * More bytes have come.
   *
   * @param file the name of the file to which they belong
   */
  void received(String file, long bytes);
}
