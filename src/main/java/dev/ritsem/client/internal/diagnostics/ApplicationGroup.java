package dev.ritsem.client.internal.diagnostics;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a stateful application leaves in the cluster, for its tasks and for the commands. */
public final class ApplicationGroup {
  private static final String METADATA = "ritsem-state ";

  private ApplicationGroup() {}

  public static String changelog(String applicationId) {
    return applicationId + "-state-changelog";
  }

  public static String queries(String applicationId) {
    return applicationId + "-state-queries";
  }

  /** Whether an input of the application is one of its repartition topics. */
  public static boolean isRepartition(String applicationId, String input) {
    return input.startsWith(applicationId + "-") && input.endsWith("-repartition");
  }

  /**
   * What a task commits with the offset of an input.
   *
   * @param graph the same for inputs that wait for each other
   * @param progressMs the event time that the input has reached; -1 before its first record
   */
  public record Progress(int graph, long progressMs) {
    private static final Pattern FORMAT = Pattern.compile(METADATA + "(\\d{1,9}) (-?\\d{1,18})");

    /** Empty for an offset that a reset or another consumer has committed. */
    public static Optional<Progress> of(String metadata) {
      Matcher fields = FORMAT.matcher(metadata);
      return fields.matches()
          ? Optional.of(
              new Progress(Integer.parseInt(fields.group(1)), Long.parseLong(fields.group(2))))
          : Optional.empty();
    }

    public String metadata() {
      return METADATA + graph + " " + progressMs;
    }
  }
}
