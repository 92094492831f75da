package dev.ritsem.tool.plan;

import dev.ritsem.client.internal.diagnostics.RetentionChanges;
import dev.ritsem.tool.plan.Change.Step;
import dev.ritsem.tool.plan.Planner.Verdict;
import dev.ritsem.wire.calls.KeySequences;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the topics of files with those of a cluster. */
final class TopicComparison {
  /** The setting with the owner of a topic. */
  static final String OWNER = "ritsem.managed.by";

  private static final String INTERNAL = "__";

  /** The topics of schema registries and Connect workers. */
  private static final Set<String> MADE_BY_PROGRAMS =
      Set.of("_schemas", "connect-configs", "connect-offsets", "connect-status");

  /** The suffixes of the topics that applications of Kafka Streams make. */
  private static final Set<String> ENDINGS_OF_STREAMS = Set.of("-changelog", "-repartition");

  /** Set by those who move replicas, for a while. */
  private static final Set<String> PASSING =
      Set.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

  private final Planner planner;
  private final SortedMap<String, PresentTopic> present;

  TopicComparison(Planner planner, PresentCluster present) {
    this.planner = planner;
    this.present = present.topics();
  }

  /** Whether the brokers make and change a topic by themselves. */
  static boolean isInternal(String name) {
    return name.startsWith(INTERNAL);
  }

  void compare(SortedMap<String, WantedTopic> wanted) {
    for (WantedTopic topic : wanted.values()) {
      PresentTopic found = present.get(topic.name());
      if (isInternal(topic.name())) {
        planner.notice("Not compared: %s, which is an internal topic".formatted(topic.name()));
      } else if (found != null && found.isMirror()) {
        planner.notice("Not compared: %s, which a link copies".formatted(topic.name()));
      } else if (topic.managed() && found == null) {
        create(topic);
      } else if (topic.managed() && found != null) {
        compare(topic, found);
      }
    }
    String owner = planner.options().owner();
    if (owner != null) {
      present.values().stream()
          .filter(topic -> owner.equals(topic.config().get(OWNER)) && !topic.isMirror())
          .filter(topic -> !wanted.containsKey(topic.name()) && !isProtected(topic.name()))
          .forEach(this::delete);
    }
  }

  /** Whether programs make a topic by themselves, and lose their work with it. */
  static boolean isProtected(String name) {
    return isInternal(name)
        || MADE_BY_PROGRAMS.contains(name)
        || ENDINGS_OF_STREAMS.stream().anyMatch(name::endsWith);
  }

  private void delete(PresentTopic topic) {
    planner.add(
        new Change(
            Step.DELETE_TOPIC,
            0,
            topic.name(),
            List.of(),
            Set.of(Deletion.TOPICS),
            null,
            null,
            cluster -> cluster.deleteTopic(topic.id())));
  }

  private void create(WantedTopic topic) {
    Map<String, String> config = new TreeMap<>(texts(topic));
    String owner = planner.options().owner();
    if (owner != null) {
      config.putIfAbsent(OWNER, owner);
    }
    List<ValueDifference> differences = new ArrayList<>();
    if (topic.partitions() != null) {
      differences.add(new ValueDifference("partitions", null, topic.partitions().toString()));
    }
    if (topic.replicas() != null) {
      differences.add(new ValueDifference("replicas", null, topic.replicas().toString()));
    }
    config.forEach((name, value) -> differences.add(new ValueDifference(name, null, value)));
    planner.add(
        change(
            topic,
            Step.CREATE_TOPIC,
            differences,
            cluster ->
                cluster.createTopic(topic.name(), topic.partitions(), topic.replicas(), config)));
  }

  private static Change change(
      WantedTopic topic,
      Step step,
      List<ValueDifference> differences,
      Function<ClusterWriter, CompletionStage<?>> command) {
    return new Change(step, 0, topic.name(), differences, Set.of(), null, topic.place(), command);
  }

  private static Map<String, String> texts(WantedTopic topic) {
    return topic.config() == null
        ? Map.of()
        : topic.config().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, value -> value.getValue().text()));
  }

  private void compare(WantedTopic topic, PresentTopic found) {
    List<Change> changes = new ArrayList<>();
    partitions(topic, found, changes);
    replicas(topic, found, changes);
    settings(topic, found, changes);
    String owner = found.config().get(OWNER);
    String own = texts(topic).getOrDefault(OWNER, planner.options().owner());
    if (owner == null || owner.equals(own)) {
      changes.forEach(planner::add);
    } else if (changes.stream().anyMatch(one -> planner.verdict(one.deletes()) != Verdict.EXTRA)) {
      planner.problem(
          topic.place(),
          "topic %s differs, but is owned by '%s': change it in that owner's files, or pass --owner %2$s"
              .formatted(topic.name(), owner));
    }
  }

  private void partitions(WantedTopic topic, PresentTopic found, List<Change> changes) {
    Integer wanted = topic.partitions();
    if (wanted == null || wanted == found.partitions()) {
      return;
    }
    if (wanted < found.partitions()) {
      planner.problem(
          topic.place(),
          "topic %s has %s partitions, but the file specifies %s: partitions cannot be removed. Specify %2$s, or use a new topic"
              .formatted(topic.name(), found.partitions(), wanted));
      return;
    }
    changes.add(
        new Change(
            Step.ADD_PARTITIONS,
            0,
            topic.name(),
            List.of(
                new ValueDifference(
                    "partitions", Integer.toString(found.partitions()), wanted.toString())),
            Set.of(),
            found.inForce().getOrDefault("cleanup.policy", "").contains("compact")
                ? "keys will map to different partitions, and compaction also keeps a key's last"
                    + " record in its old partition"
                : "keys will map to different partitions, so a key's new records are not ordered"
                    + " with its old ones",
            topic.place(),
            cluster -> cluster.addPartitions(topic.name(), wanted)));
  }

  private static void replicas(WantedTopic topic, PresentTopic found, List<Change> changes) {
    Integer wanted = topic.replicas();
    if (wanted == null || found.hasReplicas(wanted)) {
      return;
    }
    boolean fewer = found.replicas().stream().anyMatch(count -> count > wanted);
    String before =
        found.replicas().stream()
            .distinct()
            .sorted()
            .map(String::valueOf)
            .collect(Collectors.joining(" or "));
    changes.add(
        new Change(
            Step.CHANGE_REPLICAS,
            0,
            topic.name(),
            List.of(new ValueDifference("replicas", before, wanted.toString())),
            fewer ? Set.of(Deletion.REPLICAS) : Set.of(),
            null,
            topic.place(),
            cluster -> cluster.setReplicas(topic.name(), wanted)));
  }

  /** One change for all settings that may change, because brokers check them together. */
  private void settings(WantedTopic topic, PresentTopic found, List<Change> changes) {
    if (topic.config() == null) {
      return;
    }
    Map<String, String> wanted = texts(topic);
    Map<String, @Nullable String> values = new TreeMap<>(wanted);
    if (Boolean.parseBoolean(found.config().get(KeySequences.TOPIC_CONFIG))) {
      KeySequences.PINNED_CONFIGS.forEach(values::putIfAbsent);
    }
    found.config().keySet().stream()
        .filter(name -> !PASSING.contains(name) && !name.equals(OWNER))
        .forEach(name -> values.putIfAbsent(name, null));
    Map<Verdict, List<ValueDifference>> differences = new EnumMap<>(Verdict.class);
    Map<Verdict, Set<Deletion>> deletions = new EnumMap<>(Verdict.class);
    values.forEach((name, to) -> {
      String from = found.config().get(name);
      if (to != null && from != null && ConfigValues.same(from, to)) {
        return;
      }
      Set<Deletion> deletes = to == null ? Set.of(Deletion.SETTINGS) : Set.of();
      if (RetentionChanges.deletesRecords(name, to, found.inForce(), wanted)) {
        deletes = Planner.union(deletes, Set.of(Deletion.RECORDS));
      }
      Verdict verdict = planner.verdict(deletes);
      differences
          .computeIfAbsent(verdict, first -> new ArrayList<>())
          .add(new ValueDifference(name, from, to));
      deletions.merge(verdict, deletes, Planner::union);
    });
    differences.forEach((verdict, some) ->
        changes.add(
            new Change(
                Step.CHANGE_SETTINGS,
                0,
                topic.name(),
                some,
                Objects.requireNonNull(deletions.get(verdict)),
                null,
                topic.place(),
                cluster -> cluster.setConfig(topic.name(), newValues(some)))));
  }

  private static Map<String, @Nullable String> newValues(List<ValueDifference> differences) {
    Map<String, @Nullable String> values = new LinkedHashMap<>();
    differences.forEach(one -> values.put(one.name(), one.to()));
    return values;
  }
}
