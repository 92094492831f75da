package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.diagnostics.ApplicationGroup;
import dev.ritsem.client.internal.time.GraphSegment;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The topics of an application.
 *
 * @param segments name the topics that tasks read
 * @param outputs the topics that sinks write
 */
public record ApplicationTopics(
    String applicationId,
    List<GraphSegment> segments,
    Set<String> outputs,
    Set<String> globalTables) {
  public String changelog() {
    return ApplicationGroup.changelog(applicationId);
  }

  public String queries() {
    return ApplicationGroup.queries(applicationId);
  }

  /** The sources and the repartition topics, sorted. */
  public List<String> inputs() {
    return inputs(input -> true);
  }

  public List<String> sources() {
    return inputs(input -> !input.isRepartition());
  }

  public List<String> repartitions() {
    return inputs(GraphSegment.Input::isRepartition);
  }

  private List<String> inputs(Predicate<GraphSegment.Input> wanted) {
    return segments.stream()
        .flatMap(segment -> segment.inputs().stream())
        .filter(wanted)
        .map(GraphSegment.Input::topic)
        .sorted()
        .toList();
  }
}
