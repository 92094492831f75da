package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What runs of a connector.
 *
 * @param type {@code source} or {@code sink}; empty if it is not known
 * @param parts the connector itself, then its tasks
 */
public record ConnectorStatus(String name, String type, List<Part> parts) {
  private static final String CAUSE = "Caused by: ";

  /** Possessive, because backtracking would overflow the stack on a long name. */
  private static final Pattern PACKAGE = Pattern.compile("^(?:[\\w$]++\\.)++(?=[\\w$]+(:|$))");

  /**
   * The connector or one of its tasks.
   *
   * @param task null for the connector itself
   * @param state {@code RUNNING}, {@code FAILED}, {@code PAUSED}, {@code STOPPED}, {@code
   *     UNASSIGNED} or {@code RESTARTING}
   * @param worker {@code host:port} of the worker that runs it
   * @param error why it has failed, in one line; else empty
   */
  public record Part(@Nullable Integer task, String state, String worker, String error) {
    public boolean failed() {
      return state.equals("FAILED");
    }

    public boolean runs() {
      return state.equals("RUNNING");
    }

    /** Whether it will run or fail soon. */
    public boolean starts() {
      return state.equals("UNASSIGNED") || state.equals("RESTARTING");
    }

    /** Reads a part as the REST API and the topic of the states have it. */
    public static Part of(@Nullable Integer task, JsonNode status) {
      return new Part(
          task,
          status.path("state").asText(),
          status.path("worker_id").asText(),
          reason(status.path("trace").asText("")));
    }
  }

  public ConnectorStatus {
    parts = List.copyOf(parts);
  }

  /** Reads the response of {@code /connectors/NAME/status}. */
  public static ConnectorStatus of(JsonNode status) {
    List<Part> parts = new ArrayList<>(List.of(Part.of(null, status.path("connector"))));
    for (JsonNode task : status.path("tasks")) {
      parts.add(Part.of(task.path("id").asInt(), task));
    }
    return new ConnectorStatus(status.path("name").asText(), status.path("type").asText(), parts);
  }

  /** The connector itself. */
  public Part connector() {
    return parts.get(0);
  }

  public List<Part> tasks() {
    return parts.subList(1, parts.size());
  }

  public List<Part> failed() {
    return parts.stream().filter(Part::failed).toList();
  }

  /**
   * The cause at the bottom of a stack trace, in one line. The line at its top is mostly that of
   * Connect, and says nothing about the connector.
   */
  public static String reason(String trace) {
    String first = trace.lines().findFirst().orElse("");
    String cause =
        trace
            .lines()
            .filter(line -> line.startsWith(CAUSE))
            .reduce((earlier, later) -> later)
            .map(line -> line.substring(CAUSE.length()))
            .orElse(first);
    return PACKAGE.matcher(cause.strip()).replaceFirst("");
  }
}
