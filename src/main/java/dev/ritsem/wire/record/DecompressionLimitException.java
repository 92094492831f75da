package dev.ritsem.wire.record;

import java.io.IOException;

/** Compressed bytes inflate beyond the reader's limit. */
public final class DecompressionLimitException extends IOException {
  private static final long serialVersionUID = 1L;

  DecompressionLimitException(long limitBytes) {
    this(limitBytes, "bytes");
  }

  DecompressionLimitException(long limit, String what) {
    super("the compressed records contain more than " + limit + " " + what);
  }
}
