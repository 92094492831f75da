package dev.ritsem.broker.security;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/**
 * Limits the messages of OAUTHBEARER clients (RFC 7628, section 3.1). Kafka's regular expression
 * takes stack frames for each extension and for each byte of the authorization ID.
 */
final class BearerMessages {
  private static final int EXTENSIONS_MAX = 100;
  private static final int AUTHORIZATION_ID_BYTES_MAX = 512;

  private static final byte[] BEFORE_ID = "n,a=".getBytes(StandardCharsets.US_ASCII);
  private static final byte SEPARATOR = 1;

  /** After the header, after the token and at the end. */
  private static final int OTHER_SEPARATORS = 3;

  private BearerMessages() {}

  /**
   * Checks a message before it is parsed.
   *
   * @throws SaslAuthenticationException if it is beyond a limit
   */
  static void check(byte[] message) {
    if (authorizationIdBytes(message) > AUTHORIZATION_ID_BYTES_MAX) {
      throw refusal("an authorization ID of more than " + AUTHORIZATION_ID_BYTES_MAX + " bytes");
    }
    int separators = 0;
    for (byte one : message) {
      if (one == SEPARATOR) {
        separators++;
      }
    }
    if (separators - OTHER_SEPARATORS > EXTENSIONS_MAX) {
      throw refusal("more than " + EXTENSIONS_MAX + " extensions");
    }
  }

  private static int authorizationIdBytes(byte[] message) {
    int start = BEFORE_ID.length;
    if (message.length < start || !Arrays.equals(message, 0, start, BEFORE_ID, 0, start)) {
      return 0;
    }
    int end = start;
    while (end < message.length && message[end] != ',') {
      end++;
    }
    return end - start;
  }

  private static SaslAuthenticationException refusal(String excess) {
    return new SaslAuthenticationException(
        "Authentication failed: the OAUTHBEARER message has " + excess);
  }
}
