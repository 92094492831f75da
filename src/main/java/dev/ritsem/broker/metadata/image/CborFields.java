package dev.ritsem.broker.metadata.image;

import java.util.Collection;
import java.util.Map;

/** Upper bounds of the encoded size of CBOR fields. */
public final class CborFields {
  /** The maximum size of a number, or of a text's type and length. */
  public static final int NUMBER_BYTES_MAX = 5;

  private static final int UTF8_BYTES_MAX = 3;

  private CborFields() {}

  public static long bytesMax(Map<String, String> texts) {
    return bytesMax(texts.keySet()) + bytesMax(texts.values());
  }

  public static long bytesMax(Collection<String> texts) {
    return texts.stream().mapToLong(CborFields::bytesMax).sum();
  }

  public static long bytesMax(String text) {
    return NUMBER_BYTES_MAX + (long) UTF8_BYTES_MAX * text.length();
  }
}
