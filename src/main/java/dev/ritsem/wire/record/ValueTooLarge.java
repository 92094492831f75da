package dev.ritsem.wire.record;

/** The refusal to encode a value that exceeds the caller's limit. */
public final class ValueTooLarge extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ValueTooLarge(int bytesMax) {
    super("a value has more than " + bytesMax + " bytes");
  }
}
