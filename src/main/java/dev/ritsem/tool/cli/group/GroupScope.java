package dev.ritsem.tool.cli.group;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.topic.PartialResponses;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Option;

/** Which groups and partitions a command is about. */
public final class GroupScope {

  @Option(names = "--group", paramLabel = "NAME", description = "The group. May be repeated.")
  private List<String> groups = new ArrayList<>();

  @Option(names = "--all-groups", description = "Select all groups.")
  private boolean allGroups;

  @Option(
      names = "--topic",
      paramLabel = "NAME[:P,P]",
      description = "A topic or some of its partitions. May be repeated.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--all-topics",
      description = "Select all topics for which the group has committed offsets.")
  private boolean allTopics;

  boolean namesTopics() {
    return !topics.isEmpty();
  }

  /** The groups that are meant, by name. */
  Collection<String> groups(ClusterSession session) {
    if (allGroups == !groups.isEmpty()) {
      throw new ToolException(ExitCode.USAGE, "specify --group or --all-groups");
    }
    return allGroups
        ? session.request(admin -> admin.listGroups()).stream()
            .filter(GroupScope::isOfConsumers)
            .map(GroupListing::groupId)
            .toList()
        : new TreeSet<>(groups);
  }

  /**
   * The groups that are meant, in parts that are requested together. A part is named as in "without
   * group billing".
   *
   * @param responses names the coordinators that do not respond
   */
  Map<String, List<String>> parts(ClusterSession session, PartialResponses responses) {
    Map<String, List<String>> parts = new LinkedHashMap<>();
    if (allGroups && groups.isEmpty()) {
      parts.put(
          "the groups",
          list(session, responses, Set.of(), Set.of()).stream()
              .filter(GroupScope::isOfConsumers)
              .map(GroupListing::groupId)
              .toList());
    } else {
      groups(session).forEach(group -> parts.put("group " + group, List.of(group)));
    }
    return parts;
  }

  /** The groups of all coordinators that respond, by name. */
  static List<GroupListing> list(
      ClusterSession session,
      PartialResponses responses,
      Set<GroupState> states,
      Set<GroupType> types) {
    Map<String, GroupListing> found = new TreeMap<>();
    responses
        .await(
            "the groups of node %s",
            session.request(admin -> admin.listGroupsByBroker(states, types)))
        .values()
        .forEach(own -> own.forEach(group -> found.put(group.groupId(), group)));
    responses.checkLeaders(SystemTopics.CONSUMER_OFFSETS, "some groups");
    return List.copyOf(found.values());
  }

  /** Connect's workers, for instance, are members of groups too, and own no partitions. */
  private static boolean isOfConsumers(GroupListing group) {
    return group.protocol().isEmpty() || group.protocol().equals("consumer");
  }

  /** Whether more than one group may be meant. */
  boolean isOfMany() {
    return allGroups || groups.size() > 1;
  }

  /** The one group that is meant. */
  String onlyGroup() {
    if (groups.size() != 1 || allGroups) {
      throw new ToolException(ExitCode.USAGE, "specify exactly one --group");
    }
    return groups.get(0);
  }

  /**
   * The partitions that are meant.
   *
   * @param committed those in which the group has offsets
   */
  Set<TopicPartition> partitions(ClusterSession session, Collection<TopicPartition> committed) {
    if (allTopics == !topics.isEmpty()) {
      throw new ToolException(ExitCode.USAGE, "specify --topic or --all-topics");
    }
    return allTopics
        ? lookUp(session, committed.stream().map(TopicPartition::topic).distinct().toList())
        : lookUp(session, topics);
  }

  /** The partitions that are named. */
  Set<TopicPartition> namedPartitions(ClusterSession session) {
    if (topics.isEmpty()) {
      throw new ToolException(ExitCode.USAGE, "--topic is required");
    }
    return lookUp(session, topics);
  }

  private static Set<TopicPartition> lookUp(ClusterSession session, List<String> names) {
    Set<TopicPartition> partitions = PartitionOrder.newSet();
    for (String name : names) {
      int colon = name.indexOf(':');
      if (colon < 0) {
        describe(session, name).partitions().stream()
            .map(partition -> new TopicPartition(name, partition.partition()))
            .forEach(partitions::add);
      } else {
        String topic = name.substring(0, colon);
        Stream.of(name.substring(colon + 1).split(",", -1))
            .map(number -> new TopicPartition(topic, number(name, number)))
            .forEach(partitions::add);
      }
    }
    return partitions;
  }

  /** Fails with the first topic of these partitions that does not exist. */
  static void requireTopics(ClusterSession session, Collection<TopicPartition> partitions) {
    partitions.stream()
        .map(TopicPartition::topic)
        .distinct()
        .forEach(topic -> describe(session, topic));
  }

  private static TopicDescription describe(ClusterSession session, String topic) {
    List<TopicDescription> found = session.request(admin -> admin.describeTopics(List.of(topic)));
    if (found.isEmpty()) {
      throw new ToolException(
          ExitCode.FAILED, "there is no topic '%s'%s".formatted(topic, session.suggestion(topic)));
    }
    return found.get(0);
  }

  private static int number(String name, String text) {
    try {
      return Integer.parseInt(text.trim());
    } catch (NumberFormatException e) {
      throw new ToolException(
          ExitCode.USAGE, "--topic must have the form rides or rides:0,2, not '" + name + "'", e);
    }
  }
}
