package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.util.function.LongSupplier;

/**
 * The room for one kind of metadata during one request. Each node needs the whole image to start,
 * so no user may let it grow without a limit.
 */
public final class MetadataMemoryLimit {
  /** The limit for most kinds, as stored. */
  public static final long BYTES_MAX = 16L << 20;

  private final String kind;
  private final LongSupplier used;
  private final long bytesMax;

  /** Negative until something grows. */
  private long bytes = -1;

  /**
   * @param kind for the message, for example {@code configs of groups}
   * @param used counts what the image has; called at most once
   */
  public MetadataMemoryLimit(String kind, LongSupplier used) {
    this(kind, used, BYTES_MAX);
  }

  /** The same with another limit, in whole megabytes. */
  public MetadataMemoryLimit(String kind, LongSupplier used, long bytesMax) {
    this.bytesMax = bytesMax;
    this.kind = kind;
    this.used = used;
  }

  /**
   * Counts the change of an entry. One that does not grow is always accepted.
   *
   * @throws WireException POLICY_VIOLATION if there is no room
   */
  public void take(long bytesBefore, long bytesAfter) {
    if (bytesAfter <= bytesBefore) {
      return;
    }
    bytes = bytes < 0 ? used.getAsLong() : bytes;
    if (bytes + bytesAfter - bytesBefore > bytesMax) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "The %s would exceed the metadata limit of %s MB. Remove some first."
              .formatted(kind, bytesMax >> 20));
    }
    bytes += bytesAfter - bytesBefore;
  }
}
