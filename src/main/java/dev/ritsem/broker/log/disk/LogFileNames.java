package dev.ritsem.broker.log.disk;

import dev.ritsem.base.TopicIdPartition;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How Kafka names the files of a partition: twenty digits of the first offset and a suffix. */
public final class LogFileNames {
  public static final String LOG = ".log";
  public static final String OFFSET_INDEX = ".index";
  public static final String TIME_INDEX = ".timeindex";
  public static final String TRANSACTION_INDEX = ".txnindex";
  public static final String PRODUCER_SNAPSHOT = ".snapshot";

  /** Suffix of a file of the key index, which only Ritsem has. */
  public static final String KEY_RUN = ".keys";

  /** Suffix of an empty file that demands a replay of the transactions from its offset on. */
  public static final String REPLAY = ".replay";

  /** Suffix of a deleted file that remains for a while. */
  public static final String DELETED = ".deleted";

  /** Suffix of a file that compaction is writing. */
  public static final String CLEANED = ".cleaned";

  /** Suffix of a file that compaction has finished and is installing. */
  public static final String SWAP = ".swap";

  /** Suffix of an incomplete file. */
  public static final String TEMPORARY = ".tmp";

  public static final String LEADER_EPOCHS = "leader-epoch-checkpoint";
  public static final String PARTITION_METADATA = "partition.metadata";

  /** An empty file, last modified when producers last expired early. Kafka ignores this name. */
  public static final String EARLY_EXPIRY = "producers.expired";

  /** Suffix of the directory of a deleted partition. */
  public static final String DELETED_DIRECTORY = "-delete";

  /** Suffix of the directory of an incomplete copy, which another log directory has. */
  public static final String FUTURE_DIRECTORY = "-future";

  /** Suffix of the directory of a stray partition. */
  public static final String STRAY_DIRECTORY = "-stray";

  /** Suffix of the directory of a partition whose topic can be undeleted. */
  public static final String TRASH_DIRECTORY = "-trash";

  /** Maximum length of a file name in bytes. Topic names are ASCII. */
  private static final int NAME_BYTES_MAX = 255;

  private static final int OFFSET_DIGITS = 20;

  private static final Pattern OF_SEGMENT =
      Pattern.compile("(\\d{" + OFFSET_DIGITS + "})(\\.[a-z]+)");

  public static Path file(Path directory, long offset, String suffix) {
    return directory.resolve(of(offset, suffix));
  }

  /** The name of a segment's file. Formatted by hand, because a start needs many of them. */
  public static String of(long offset, String suffix) {
    String digits = Long.toString(offset);
    return "0".repeat(OFFSET_DIGITS - digits.length()) + digits + suffix;
  }

  /** The offset in the name of a file with that suffix; empty if it is not named so. */
  public static OptionalLong offset(String name, String suffix) {
    if (!name.endsWith(suffix)) {
      return OptionalLong.empty();
    }
    Matcher matcher = OF_SEGMENT.matcher(name);
    return matcher.matches() && matcher.group(2).equals(suffix)
        ? OptionalLong.of(Long.parseLong(matcher.group(1)))
        : OptionalLong.empty();
  }

  /**
   * The name of a deleted partition's directory. A long topic name is shortened, as in Kafka, so
   * that the result is a valid file name.
   *
   * @param distinction further digits, if there is such a directory already
   */
  public static String deletedDirectory(TopicIdPartition id, String distinction) {
    return directory(id, distinction, DELETED_DIRECTORY);
  }

  /** The name of an incomplete copy's directory. */
  public static String futureDirectory(TopicIdPartition id, String distinction) {
    return directory(id, distinction, FUTURE_DIRECTORY);
  }

  /**
   * The name of a stray partition's directory.
   *
   * @param time when it was set aside, in hexadecimal digits
   */
  public static String strayDirectory(TopicIdPartition id, String time) {
    return directory(id, time, STRAY_DIRECTORY);
  }

  /**
   * The name of the directory of a partition whose topic can be undeleted.
   *
   * @param state of its log, beginning with a dot
   */
  public static String trashDirectory(TopicIdPartition id, String state) {
    return directory(id, state, TRASH_DIRECTORY);
  }

  private static String directory(TopicIdPartition id, String distinction, String ending) {
    String suffix =
        String.format(
            Locale.ROOT,
            "-%s.%016x%016x%s%s",
            id.partition(),
            id.topicId().mostSignificantBits(),
            id.topicId().leastSignificantBits(),
            distinction,
            ending);
    String topic = id.topic();
    return topic.substring(0, Math.min(topic.length(), NAME_BYTES_MAX - suffix.length())) + suffix;
  }

  public static Path withSuffix(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  private LogFileNames() {}
}
