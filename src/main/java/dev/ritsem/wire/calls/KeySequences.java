package dev.ritsem.wire.calls;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The wire format of conditional appends. In a topic with a key index, the records of each key in a
 * partition have the sequence numbers 1, 2, 3 and so on, and each names the number before its own.
 */
public final class KeySequences {
  /** The topic config that enables conditional appends and reads by key. */
  public static final String TOPIC_CONFIG = "ritsem.key.index";

  /** The configs that the controller adds to such a topic, so that no broker default applies. */
  public static final Map<String, String> PINNED_CONFIGS =
      Map.of(
          "cleanup.policy",
          "delete",
          "retention.ms",
          "-1",
          "retention.bytes",
          "-1",
          "unclean.leader.election.enable",
          "false");

  /** The header with the expected last sequence number of the record's key; 0 for a new key. */
  public static final String EXPECTED_HEADER = "ritsem.expected.sequence";

  /**
   * The topic config that allows erasure markers, and bounds the time until they take effect on
   * disk.
   */
  public static final String ERASURE_CONFIG = "ritsem.erasure.lag.ms";

  /** The header of an erasure marker, with the last sequence number that it erases. */
  public static final String ERASED_HEADER = "ritsem.erased.to";

  /** Every key must fit in a {@link KeyRead}. */
  public static final int KEY_BYTES_MAX = 4096;

  /** Bounds the work for one batch, and the response that names its conflicts. */
  public static final int BATCH_RECORDS_MAX = 32_768;

  /** Clients parse this text, so it must never change. */
  private static final String CONFLICT = "Sequence conflict: the key's last sequence number is ";

  private static final Pattern CONFLICT_PATTERN = Pattern.compile(CONFLICT + "(\\d{1,18})");

  private KeySequences() {}

  /** The value of {@link #EXPECTED_HEADER}. */
  public static byte[] headerValue(long expectedSequence) {
    return Long.toString(expectedSequence).getBytes(StandardCharsets.US_ASCII);
  }

  /** The message of a record error for a record that expected another sequence number. */
  public static String conflict(long lastSequence) {
    return CONFLICT + lastSequence;
  }

  /** The key's last sequence number if a record error is a {@link #conflict}; otherwise empty. */
  public static OptionalLong lastSequenceIn(@Nullable String recordError) {
    Matcher conflict = CONFLICT_PATTERN.matcher(recordError == null ? "" : recordError);
    return conflict.matches()
        ? OptionalLong.of(Long.parseLong(conflict.group(1)))
        : OptionalLong.empty();
  }
}
