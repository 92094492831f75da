package dev.ritsem.tool.cli.group;

import dev.ritsem.client.Admin;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.TextTable;
import dev.ritsem.tool.cli.topic.PartialResponses;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A group as {@code groups --describe} shows it, in the columns of Kafka's tool.
 *
 * @param committed the group's offsets
 * @param logs the offsets of the logs; missing for topics that were deleted
 */
record GroupReport(
    ConsumerGroupDescription group, Map<TopicPartition, OffsetAndMetadata> committed, Logs logs) {
  private static final String NONE = "-";

  /** Which of the tables is meant. */
  enum View {
    OFFSETS,
    MEMBERS,
    STATE
  }

  /** The first offset and the end offset of each partition. */
  record Logs(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
    static final Logs EMPTY = new Logs(Map.of(), Map.of());
  }

  /** Groups that were requested together. */
  private record Part(
      Map<String, ConsumerGroupDescription> groups,
      Map<String, Map<TopicPartition, OffsetAndMetadata>> committed) {}

  /**
   * Requests the groups with few requests.
   *
   * @param parts the ids of groups, by {@link GroupScope#parts name}
   * @param offsets whether their offsets are shown
   * @return by id; empty for groups that do not exist. Those without a response are missing
   */
  static SortedMap<String, Optional<GroupReport>> of(
      ClusterSession session,
      PartialResponses responses,
      Map<String, List<String>> parts,
      boolean offsets) {
    Map<String, CompletionStage<Part>> requests = new HashMap<>();
    parts.forEach((name, ids) -> requests.put(name, request(session.admin(), ids, offsets)));
    Map<String, Part> found = responses.await("%s", requests);
    Logs logs = offsets ? readLogs(session, responses, found.values()) : Logs.EMPTY;
    SortedMap<String, Optional<GroupReport>> reports = new TreeMap<>();
    found.forEach((name, part) -> {
      for (String id : parts.getOrDefault(name, List.of())) {
        reports.put(
            id,
            Optional.ofNullable(part.groups().get(id))
                .map(group ->
                    new GroupReport(group, part.committed().getOrDefault(id, Map.of()), logs)));
      }
    });
    return reports;
  }

  private static CompletionStage<Part> request(Admin admin, List<String> ids, boolean offsets) {
    return GroupLookup.describe(admin, ids)
        .thenCompose(groups ->
            offsets
                ? admin
                    .listConsumerGroupOffsets(groups.keySet())
                    .thenApply(committed -> new Part(groups, committed))
                : CompletableFuture.completedFuture(new Part(groups, Map.of())));
  }

  /** Topics that were deleted have none; the offsets of groups there stay until they expire. */
  private static Logs readLogs(
      ClusterSession session, PartialResponses responses, Collection<Part> parts) {
    Set<TopicPartition> partitions = new HashSet<>();
    for (Part part : parts) {
      part.committed().values().forEach(own -> partitions.addAll(own.keySet()));
      part.groups().values().stream()
          .flatMap(group -> group.members().stream())
          .forEach(member -> partitions.addAll(member.assignment().topicPartitions()));
    }
    if (partitions.isEmpty()) {
      return Logs.EMPTY;
    }
    Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    List<TopicDescription> described = session.request(admin -> admin.describeTopics(topics));
    return new Logs(
        responses.offsets(described, partition -> true, OffsetQuery.earliest()),
        responses.offsets(described, partition -> true, OffsetQuery.latest()));
  }

  void print(View view, boolean verbose, PrintWriter out) {
    TextTable table =
        switch (view) {
          case OFFSETS -> offsets(verbose);
          case MEMBERS -> members(verbose);
          case STATE -> state(verbose);
        };
    if (!table.isEmpty()) {
      table.print(out);
    }
  }

  private Map<TopicPartition, MemberDescription> owners() {
    Map<TopicPartition, MemberDescription> owners = PartitionOrder.newMap();
    for (MemberDescription member : group.members()) {
      member.assignment().topicPartitions().forEach(partition -> owners.put(partition, member));
    }
    return owners;
  }

  /**
   * The partitions with an offset or an owner, and the others of their topics that have records.
   */
  private Set<TopicPartition> partitions() {
    Set<TopicPartition> partitions = PartitionOrder.newSet();
    partitions.addAll(committed.keySet());
    partitions.addAll(owners().keySet());
    Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    logs.ends().keySet().stream()
        .filter(partition -> topics.contains(partition.topic()) && isBehind(partition))
        .forEach(partitions::add);
    return partitions;
  }

  private boolean isBehind(TopicPartition partition) {
    Long lag = lag(partition);
    return lag == null || lag > 0;
  }

  private TextTable offsets(boolean verbose) {
    List<String> header = new ArrayList<>(List.of("GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET"));
    if (verbose) {
      header.add("LEADER-EPOCH");
    }
    header.addAll(List.of("LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"));
    TextTable table = new TextTable(header);
    Map<TopicPartition, MemberDescription> owners = owners();
    for (TopicPartition partition : partitions()) {
      OffsetAndMetadata offset = committed.get(partition);
      MemberDescription owner = owners.get(partition);
      List<String> line =
          new ArrayList<>(
              List.of(
                  group.groupId(),
                  partition.topic(),
                  Integer.toString(partition.partition()),
                  offset == null ? NONE : Long.toString(offset.offset())));
      if (verbose) {
        line.add(text(offset == null ? Optional.empty() : offset.leaderEpoch()));
      }
      line.add(text(Optional.ofNullable(logs.ends().get(partition))));
      line.add(text(Optional.ofNullable(lag(partition))));
      line.add(owner == null ? NONE : owner.consumerId());
      line.add(owner == null ? NONE : owner.host());
      line.add(owner == null ? NONE : owner.clientId());
      table.add(line);
    }
    return table;
  }

  /** Without a committed offset, all records of the partition count. */
  private @Nullable Long lag(TopicPartition partition) {
    OffsetAndMetadata offset = committed.get(partition);
    Long end = logs.ends().get(partition);
    Long next = offset == null ? logs.starts().get(partition) : Long.valueOf(offset.offset());
    return next == null || end == null ? null : Math.max(0, end - next);
  }

  private TextTable members(boolean verbose) {
    boolean anyStatic = group.members().stream().anyMatch(m -> m.groupInstanceId().isPresent());
    List<String> header = new ArrayList<>(List.of("GROUP", "CONSUMER-ID"));
    if (anyStatic) {
      header.add("GROUP-INSTANCE-ID");
    }
    header.addAll(List.of("HOST", "CLIENT-ID", "#PARTITIONS"));
    if (verbose) {
      header.addAll(List.of("CURRENT-EPOCH", "CURRENT-ASSIGNMENT", "TARGET-ASSIGNMENT"));
    }
    TextTable table = new TextTable(header);
    for (MemberDescription member : group.members()) {
      List<String> line = new ArrayList<>(List.of(group.groupId(), member.consumerId()));
      if (anyStatic) {
        line.add(member.groupInstanceId().orElse(NONE));
      }
      Set<TopicPartition> owned = member.assignment().topicPartitions();
      line.addAll(List.of(member.host(), member.clientId(), Integer.toString(owned.size())));
      if (verbose) {
        line.add(text(member.memberEpoch()));
        line.add(text(owned));
        line.add(member.targetAssignment().map(t -> text(t.topicPartitions())).orElse(NONE));
      }
      table.add(line);
    }
    return table;
  }

  private TextTable state(boolean verbose) {
    List<String> header =
        new ArrayList<>(List.of("GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE"));
    if (verbose) {
      header.addAll(List.of("GROUP-EPOCH", "TARGET-ASSIGNMENT-EPOCH"));
    }
    header.add("#MEMBERS");
    List<String> line =
        new ArrayList<>(
            List.of(
                group.groupId(),
                "%s:%s (%s)"
                    .formatted(
                        group.coordinator().host(),
                        group.coordinator().port(),
                        group.coordinator().idString()),
                group.partitionAssignor().isEmpty() ? NONE : group.partitionAssignor(),
                group.groupState().toString()));
    if (verbose) {
      line.add(text(group.groupEpoch()));
      line.add(text(group.targetAssignmentEpoch()));
    }
    line.add(Integer.toString(group.members().size()));
    TextTable table = new TextTable(header);
    table.add(line);
    return table;
  }

  private static String text(Optional<? extends Number> number) {
    return number.map(Object::toString).orElse(NONE);
  }

  /** {@code topic:0,1;other:3}, as Kafka's tool writes it. */
  private static String text(Collection<TopicPartition> partitions) {
    Map<String, Set<Integer>> byTopic = new TreeMap<>();
    partitions.forEach(partition ->
        byTopic
            .computeIfAbsent(partition.topic(), topic -> new TreeSet<>())
            .add(partition.partition()));
    return byTopic.isEmpty()
        ? NONE
        : byTopic.entrySet().stream()
            .map(topic ->
                topic.getKey()
                    + ":"
                    + topic.getValue().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(",")))
            .collect(Collectors.joining(";"));
  }

  /** The complete report. */
  JsonObject json() {
    Map<TopicPartition, MemberDescription> owners = owners();
    return new JsonObject()
        .with("group", group.groupId())
        .with("type", group.type())
        .with("state", group.groupState())
        .with("coordinator", group.coordinator().id())
        .with("assignor", group.partitionAssignor())
        .with("groupEpoch", group.groupEpoch())
        .with("targetAssignmentEpoch", group.targetAssignmentEpoch())
        .with("members", group.members().stream().map(GroupReport::json).toList())
        .with(
            "offsets",
            partitions().stream()
                .map(partition -> json(partition, owners.get(partition)))
                .toList());
  }

  private JsonObject json(TopicPartition partition, @Nullable MemberDescription owner) {
    OffsetAndMetadata offset = committed.get(partition);
    return json(partition)
        .with("currentOffset", offset == null ? null : offset.offset())
        .with("logEndOffset", logs.ends().get(partition))
        .with("lag", lag(partition))
        .with("memberId", owner == null ? null : owner.consumerId());
  }

  private static JsonObject json(MemberDescription member) {
    JsonObject json =
        new JsonObject()
            .with("memberId", member.consumerId())
            .with("instanceId", member.groupInstanceId())
            .with("clientId", member.clientId())
            .with("host", member.host())
            .with("epoch", member.memberEpoch())
            .with("assignment", json(member.assignment()));
    member.targetAssignment().ifPresent(target -> json.with("targetAssignment", json(target)));
    return json;
  }

  private static List<JsonObject> json(MemberAssignment assignment) {
    return assignment.topicPartitions().stream()
        .sorted(PartitionOrder.BY_NAME)
        .map(GroupReport::json)
        .toList();
  }

  private static JsonObject json(TopicPartition partition) {
    return new JsonObject()
        .with("topic", partition.topic())
        .with("partition", partition.partition());
  }
}
