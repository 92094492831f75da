package dev.ritsem.client.internal.state;

import java.util.List;
import java.util.Set;

/**
 * The topics of an application.
 *
 * @param inputs the topics that tasks read, including repartition topics, in the order of their
 *     declaration
 * @param outputs the topics that sinks write
 */
public record ApplicationTopics(
    String applicationId,
    List<String> inputs,
    Set<String> outputs,
    Set<String> repartitions,
    Set<String> globalTables) {
  public String changelog() {
    return applicationId + "-state-changelog";
  }

  public String queries() {
    return applicationId + "-state-queries";
  }

  /** The inputs without the repartition topics, sorted. */
  public List<String> sources() {
    return inputs.stream().filter(topic -> !repartitions.contains(topic)).sorted().toList();
  }
}
