package dev.ritsem.tool.plan;

import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A connector of Kafka Connect.
 *
 * @param config its settings by name, with its name and class
 * @param state null if it is not compared
 */
public record WantedConnector(
    String name, SortedMap<String, String> config, @Nullable State state, FileLine place) {
  /** What a connector does. */
  public enum State {
    RUNNING,
    PAUSED,
    STOPPED;

    /** As Strimzi has it: {@code running}. */
    String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    static final Map<String, State> BY_TEXT =
        Map.of(RUNNING.text(), RUNNING, PAUSED.text(), PAUSED, STOPPED.text(), STOPPED);
  }
}
