package dev.ritsem.broker.http;

import java.util.regex.Pattern;

/** Reads the header {@code Accept-Encoding} (RFC 9110, section 12.5.3). */
public final class AcceptedEncodings {
  /** A browser's list has some 25 characters. Longer ones are read on the shared event loop. */
  private static final int CHARACTERS_MAX = 256;

  /** An entry whose weight is not zero. */
  private static final Pattern GZIP =
      Pattern.compile("(?i)(^|,)\\s*gzip\\s*(;\\s*q=(1|0\\.0*[1-9])[.0-9]*\\s*)?(,|$)");

  private AcceptedEncodings() {}

  /** Whether the value of the header names gzip; false if it is very long. */
  public static boolean haveGzip(String header) {
    return header.length() <= CHARACTERS_MAX && GZIP.matcher(header).find();
  }
}
