package dev.ritsem.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.CopartitionGroup;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.coordinator.group.record.StreamsTopology.Subtopology;
import dev.ritsem.broker.coordinator.group.streams.StreamsStatus.Code;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopologyResolverTest {
  private static final CopartitionGroup BOTH_SOURCES =
      new CopartitionGroup(List.of((short) 0, (short) 1), List.of(), List.of());
  private static final CopartitionGroup SOURCE_AND_REPARTITION =
      new CopartitionGroup(List.of((short) 0), List.of(), List.of((short) 0));

  @Test
  void aSubtopologyHasAsManyTasksAsItsLargestInputHasPartitions() {
    ResolvedTopology resolved =
        resolve(
            topology(reading("0", "a", "b").changelog("store").build()),
            Map.of("a", 2, "b", 5, "store", 5));

    assertThat(resolved.isReady()).isTrue();
    assertThat(resolved.tasks()).isEqualTo(Map.of("0", 5));
  }

  @Test
  void missingInternalTopicsGetThePartitionsOfWhatFeedsThem() {
    ResolvedTopology resolved =
        resolve(
            topology(
                reading("0", "a").writing("r").build(),
                reading("1").repartition("r", 0).writing("s").build(),
                reading("2").repartition("s", 0).changelog("store").build()),
            Map.of("a", 3));

    assertThat(status(resolved)).isEqualTo(Code.MISSING_INTERNAL_TOPICS);
    assertThat(resolved.tasks()).isEqualTo(Map.of("0", 3, "1", 3, "2", 3));
    assertThat(resolved.missing())
        .extracting(InternalTopic::name, InternalTopic::partitions)
        .containsExactly(tuple("r", 3), tuple("s", 3), tuple("store", 3));
  }

  @Test
  void namesThreeMissingSourceTopicsAndCountsTheOthers() {
    ResolvedTopology resolved =
        resolve(topology(reading("0", "e", "d", "c", "b", "a").build()), Map.of("e", 1));

    assertThat(resolved.problem())
        .isEqualTo(
            new StreamsStatus(
                Code.MISSING_SOURCE_TOPICS,
                "Source topics a, b, c and 1 additional topics are missing."));
    assertThat(resolved.missing()).isEmpty();
  }

  @Test
  void copartitionedSourceTopicsNeedEqualCounts() {
    StreamsTopology topology = topology(reading("0", "a", "b").together(BOTH_SOURCES).build());

    assertThat(status(resolve(topology, Map.of("a", 2, "b", 3))))
        .isEqualTo(Code.INCORRECTLY_PARTITIONED_TOPICS);
    assertThat(resolve(topology, Map.of("a", 3, "b", 3)).isReady()).isTrue();
  }

  @Test
  void theStatusOfManyCopartitionedTopicsFitsIntoAResponse() {
    String[] names =
        IntStream.range(0, 200).mapToObj(i -> "t".repeat(240) + i).toArray(String[]::new);
    List<Short> all = IntStream.range(0, names.length).mapToObj(i -> (short) i).toList();
    StreamsTopology topology =
        topology(
            reading("0", names).together(new CopartitionGroup(all, List.of(), List.of())).build());

    StreamsStatus status =
        ResolvedTopology.of(topology, topic -> topic.endsWith("0") ? 1 : 2).problem();

    assertThat(Objects.requireNonNull(status).detail())
        .startsWith("Following topics do not have the same number of partitions")
        .hasSizeLessThan(Short.MAX_VALUE);
  }

  @Test
  void aRepartitionTopicFollowsTheSourceThatItIsJoinedWith() {
    StreamsTopology free =
        topology(
            reading("0", "small").writing("r").build(),
            reading("1", "large").repartition("r", 0).together(SOURCE_AND_REPARTITION).build());
    ResolvedTopology resolved = resolve(free, Map.of("small", 2, "large", 8));
    assertThat(resolved.missing()).extracting(InternalTopic::partitions).containsExactly(8);

    StreamsTopology fixed =
        topology(
            reading("0", "small").writing("r").build(),
            reading("1", "large").repartition("r", 4).together(SOURCE_AND_REPARTITION).build());
    assertThat(status(resolve(fixed, Map.of("small", 2, "large", 8))))
        .isEqualTo(Code.INCORRECTLY_PARTITIONED_TOPICS);
  }

  @Test
  void anExistingInternalTopicWithAnotherCountIsNotUsed() {
    ResolvedTopology resolved =
        resolve(topology(reading("0", "a").changelog("store").build()), Map.of("a", 4, "store", 3));

    assertThat(resolved.problem())
        .isEqualTo(
            new StreamsStatus(
                Code.INCORRECTLY_PARTITIONED_TOPICS,
                "Existing topic store has different number of partitions: expected 4, found 3"));
  }

  @Test
  void topologiesWithoutASolutionAreRejected() {
    assertInvalid("never used as a sink", reading("0", "a").repartition("r", 0).build());
    assertInvalid("loops", reading("0").repartition("r", 0).writing("r").build());
    assertInvalid("No source topics", reading("0").build());
    assertInvalid("twice", reading("0", "a").build(), reading("0", "b").build());
    assertInvalid("refers to a missing topic", reading("0", "a").together(BOTH_SOURCES).build());
  }

  @Test
  void tasksAreLimited() {
    StreamsTopology twice = topology(reading("0", "a").build(), reading("1", "a").build());

    assertThat(resolve(twice, Map.of("a", 50_000)).isReady()).isTrue();
    assertThat(status(resolve(twice, Map.of("a", 50_001))))
        .isEqualTo(Code.INCORRECTLY_PARTITIONED_TOPICS);
  }

  @Test
  void aChainInReverseOrderTakesLinearWork() {
    List<Subtopology> chain = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      chain.add(reading("link" + i).repartition("r" + (i + 1), 0).writing("r" + i).build());
    }
    chain.add(reading("first", "a").writing("r500").build());
    AtomicInteger lookUps = new AtomicInteger();

    ResolvedTopology resolved =
        ResolvedTopology.of(
            new StreamsTopology(0, chain),
            topic -> {
              lookUps.addAndGet(topic.equals("a") ? 1 : 0);
              return topic.equals("a") ? 3 : 0;
            });

    assertThat(resolved.tasks()).hasSize(501).containsEntry("link0", 3);
    assertThat(lookUps).hasValueLessThan(10);
  }

  @Test
  void theFirstWriterInEachPassOverTheSubtopologiesDecides() {
    StreamsTopology topology =
        topology(
            reading("0").repartition("r", 0).writing("s").build(),
            reading("1", "a").writing("r").build(),
            reading("2", "b").writing("s").build(),
            reading("3").repartition("s", 0).build());

    assertThat(resolve(topology, Map.of("a", 2, "b", 5)).internalPartitions())
        .isEqualTo(Map.of("r", 2, "s", 5));
  }

  private static void assertInvalid(String message, Subtopology... subtopologies) {
    assertThatThrownBy(() -> TopologyResolver.check(topology(subtopologies)))
        .isInstanceOfSatisfying(
            WireException.class,
            e -> assertThat(e.error()).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY))
        .hasMessageContaining(message);
  }

  private static ResolvedTopology resolve(StreamsTopology topology, Map<String, Integer> topics) {
    TopologyResolver.check(topology);
    return ResolvedTopology.of(topology, topic -> topics.getOrDefault(topic, 0));
  }

  private static Code status(ResolvedTopology resolved) {
    @Nullable StreamsStatus problem = resolved.problem();
    return Objects.requireNonNull(problem).code();
  }

  private static StreamsTopology topology(Subtopology... subtopologies) {
    return new StreamsTopology(0, Arrays.asList(subtopologies));
  }

  private static Builder reading(String id, String... sources) {
    return new Builder(id, List.of(sources));
  }

  /** A subtopology that a test puts together. */
  private static final class Builder {
    private final String id;
    private final List<String> sources;
    private List<InternalTopic> changelogs = List.of();
    private List<String> sinks = List.of();
    private List<InternalTopic> repartitions = List.of();
    private List<CopartitionGroup> groups = List.of();

    Builder(String id, List<String> sources) {
      this.id = id;
      this.sources = sources;
    }

    Builder changelog(String name) {
      changelogs = List.of(internal(name, 0));
      return this;
    }

    Builder writing(String name) {
      sinks = List.of(name);
      return this;
    }

    Builder repartition(String name, int partitions) {
      repartitions = List.of(internal(name, partitions));
      return this;
    }

    Builder together(CopartitionGroup group) {
      groups = List.of(group);
      return this;
    }

    Subtopology build() {
      return new Subtopology(id, sources, List.of(), changelogs, sinks, repartitions, groups);
    }

    private static InternalTopic internal(String name, int partitions) {
      return new InternalTopic(name, partitions, (short) 0, new TreeMap<>());
    }
  }
}
