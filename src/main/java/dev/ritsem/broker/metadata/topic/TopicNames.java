package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.util.regex.Pattern;

/** The rules for topic names, which become parts of directory and metric names. */
public final class TopicNames {
  /** Leaves room for a partition number in a file name of 255 bytes. */
  public static final int LENGTH_MAX = 249;

  /** The name of Kafka's metadata log, which is reserved. */
  static final String CLUSTER_METADATA = "__cluster_metadata";

  private static final int SHOWN_MAX = 500;

  private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._-]+");

  private TopicNames() {}

  /**
   * Checks length and characters.
   *
   * @throws WireException with INVALID_TOPIC_EXCEPTION
   */
  public static void validate(String name) {
    if (name.isEmpty()) {
      throw invalid("the empty string is not allowed");
    }
    if (name.equals(".") || name.equals("..")) {
      throw invalid("'" + name + "' is not allowed");
    }
    if (name.length() > LENGTH_MAX) {
      // Handlers may ask for each of a request's partitions.
      String shown = name.length() > SHOWN_MAX ? name.substring(0, SHOWN_MAX) + "..." : name;
      throw invalid(
          "the length of '" + shown + "' is longer than the max allowed length " + LENGTH_MAX);
    }
    if (!LEGAL.matcher(name).matches()) {
      throw invalid(
          "'"
              + name
              + "' contains one or more characters other than ASCII alphanumerics, '.', '_' and"
              + " '-'");
    }
  }

  /** Whether this name can collide with another one in metric names. */
  static boolean canCollide(String name) {
    return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
  }

  /** The name as it appears in metric names, where colliding names are equal. */
  static String unified(String name) {
    return name.replace('.', '_');
  }

  private static WireException invalid(String why) {
    return new WireException(ErrorCode.INVALID_TOPIC_EXCEPTION, "Topic name is invalid: " + why);
  }
}
