package dev.ritsem.wire.record;

/**
 * How far the batches of one request or response have inflated together. Each may inflate a lot,
 * and there can be a hundred of them, while the other clients of the event loop wait.
 */
public final class DecompressedBytes {
  private long total;

  /** Whether further compressed batches have to wait for the next request. */
  public boolean areTooMany() {
    return total > BatchValidator.DECOMPRESSED_BYTES_MAX;
  }

  /** Further records were decompressed. */
  public void add(long bytes) {
    total += bytes;
  }
}
