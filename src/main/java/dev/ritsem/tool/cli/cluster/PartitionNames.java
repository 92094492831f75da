package dev.ritsem.tool.cli.cluster;

import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Partition;
import dev.ritsem.client.internal.diagnostics.ClusterState.Topic;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Partitions on a command line: {@code rides} for a whole topic, {@code rides:0,2}, or {@code
 * rides-0} as in all output.
 */
final class PartitionNames {
  private PartitionNames() {}

  /**
   * The partitions of these names.
   *
   * @throws ToolException if there is no such partition
   */
  static Set<TopicPartition> find(ClusterState state, List<String> names) {
    Set<TopicPartition> found = new LinkedHashSet<>();
    for (String name : names) {
      int separator = name.indexOf(':');
      int dash = name.lastIndexOf('-');
      if (separator < 0
          && !state.topics().containsKey(name)
          && name.matches(".+-\\d+")
          && state.topics().containsKey(name.substring(0, dash))) {
        separator = dash;
      }
      Topic topic = state.topics().get(separator < 0 ? name : name.substring(0, separator));
      if (topic == null) {
        throw new ToolException(
            ExitCode.FAILED,
            "there is no topic named '%s', or you are not authorized to see it"
                .formatted(separator < 0 ? name : name.substring(0, separator)));
      }
      if (separator < 0) {
        topic.partitions().forEach(one -> found.add(new TopicPartition(topic.name(), one.index())));
        continue;
      }
      for (String number : name.substring(separator + 1).split(",", -1)) {
        found.add(new TopicPartition(topic.name(), index(topic, name, number)));
      }
    }
    return found;
  }

  private static int index(Topic topic, String name, String number) {
    try {
      Partition partition = topic.partition(Integer.parseInt(number.trim()));
      if (partition != null) {
        return partition.index();
      }
    } catch (NumberFormatException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "partitions must have the form rides or rides:0,2, not '" + name + "'",
          e);
    }
    throw new ToolException(
        ExitCode.FAILED, "topic %s has no partition %s".formatted(topic.name(), number));
  }
}
