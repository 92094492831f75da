package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.admin.LinkBacklog;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.LinkDescription.MirrorPartition;
import dev.ritsem.client.admin.MirrorVerification;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.wire.calls.LinkComparison;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.LinksReport;
import dev.ritsem.wire.calls.LinksReport.Progress;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Responses;
import dev.ritsem.wire.routing.Retries;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotControllerException;
import org.jspecify.annotations.Nullable;

/** The administration of links. */
public final class ClusterLinks {
  private final ClusterClient cluster;
  private final Retries retries;

  public ClusterLinks(AdminConnection connection) {
    this.cluster = connection.cluster();
    this.retries = connection.retries();
  }

  public CompletionStage<Done> create(NewLink link, boolean reverses) {
    return change(
        "Creating link " + link.name(), RitsemCalls.CREATE_LINK, definitionOf(link, reverses));
  }

  /** A link as it is sent. */
  public static LinkDefinition definitionOf(NewLink link, boolean reverses) {
    return new LinkDefinition(
        link.name(),
        link.bootstrapServers(),
        link.profile(),
        link.topics(),
        link.groups(),
        link.prefix(),
        link.replicationFactor(),
        link.copiesAccess(),
        reverses);
  }

  public CompletionStage<Done> setState(String name, LinkState state) {
    return change(
        "Changing link " + name, RitsemCalls.CHANGE_LINK, new RitsemCalls.LinkChange(name, state));
  }

  public CompletionStage<Done> delete(String name) {
    return change("Deleting link " + name, RitsemCalls.DELETE_LINK, new RitsemCalls.LinkName(name));
  }

  private <Q> CompletionStage<Done> change(
      String what, RitsemCall<Q, RitsemCalls.Empty> call, Q request) {
    return retries
        .run(what, () -> cluster.call(cluster.any(), call, request))
        .thenApply(done -> Done.getInstance());
  }

  /** Not retried: an unreachable source is a result that the caller must see. */
  private <Q, R> CompletionStage<R> atResponsible(String name, RitsemCall<Q, R> call, Q request) {
    return retries
        .run(
            "Finding the broker of link " + name,
            () -> atEach(call, request).thenApply(ClusterLinks::ofResponsible))
        .thenApply(found -> found.all().values().iterator().next());
  }

  public CompletionStage<Done> fenceSource(String name, boolean isFenced) {
    return atResponsible(
            name, RitsemCalls.FENCE_SOURCE, new RitsemCalls.FenceChange(name, isFenced))
        .thenApply(done -> Done.getInstance());
  }

  public CompletionStage<LinkBacklog> compare(String name) {
    return atResponsible(name, RitsemCalls.COMPARE_LINK, new RitsemCalls.LinkName(name))
        .thenApply(ClusterLinks::backlogOf);
  }

  /** A comparison as callers get it. */
  public static LinkBacklog backlogOf(LinkComparison one) {
    return new LinkBacklog(
        one.partitions(),
        one.behindPartitions(),
        one.lagRecords(),
        one.unsettled(),
        one.groups(),
        one.isUnchanged(),
        LinkBacklog.Fence.valueOf(one.fence().name()),
        one.problems(),
        one.notices());
  }

  public CompletionStage<MirrorVerification> verify(TopicPartition partition, long offset) {
    RitsemCalls.MirrorPosition at =
        new RitsemCalls.MirrorPosition(partition.topic(), partition.partition(), offset);
    return retries
        .run(
            "Verifying " + partition,
            () -> cluster.call(cluster.any(), RitsemCalls.VERIFY_MIRROR, at))
        .thenApply(one ->
            new MirrorVerification(
                one.nextOffset(),
                one.differs(),
                one.mirrorEnd(),
                one.sourceEnd(),
                one.equalBatches(),
                one.compactedBatches()));
  }

  private static <R> Responses<Integer, R> ofResponsible(Responses<Integer, R> all) {
    if (!all.values().isEmpty()) {
      return new Responses<>(all.values(), Map.of());
    }
    Responses<Integer, R> others = all.without(NotControllerException.class);
    if (others.failures().isEmpty()) {
      throw new NotControllerException("No broker has begun to copy the link's topics");
    }
    return others;
  }

  private <Q, R> CompletionStage<Responses<Integer, R>> atEach(RitsemCall<Q, R> call, Q request) {
    return cluster
        .atEach(broker -> cluster.call(broker, call, request))
        .thenCompose(responses ->
            Responses.merged(
                responses.entrySet().stream()
                    .map(one ->
                        one.getValue()
                            .thenApply(value ->
                                new Responses<>(
                                    Map.of(one.getKey(), value), Map.<Integer, Throwable>of()))
                            .exceptionally(failure ->
                                Responses.failed(
                                    List.of(one.getKey()), CompletionCause.of(failure))))
                    .toList()));
  }

  /** What a broker that does not respond would have reported is shown as a problem. */
  public CompletionStage<List<LinkDescription>> describe() {
    return retries.run(
        "Describing links",
        () ->
            atEach(RitsemCalls.DESCRIBE_LINKS, new RitsemCalls.Empty())
                .thenApply(found ->
                    merge((found.values().isEmpty() ? found.all() : found.values()).values())));
  }

  /** Joins the reports of brokers. */
  public static List<LinkDescription> merge(Collection<LinksReport> reports) {
    return reports.stream()
        .flatMap(report -> report.links().stream())
        .collect(
            Collectors.groupingBy(
                entry -> entry.definition().name(), TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(ClusterLinks::describe)
        .toList();
  }

  private static LinkDescription describe(List<LinksReport.Entry> entries) {
    // Brokers can disagree for a moment.
    LinksReport.Entry any =
        entries.stream()
            .max(
                Comparator.comparing(LinksReport.Entry::state)
                    .thenComparingInt(entry -> entry.topics().size()))
            .orElseThrow();
    boolean follows = any.state() == LinkState.FOLLOWING;
    Map<TopicPartition, Progress> reported = new HashMap<>();
    entries.stream()
        .flatMap(entry -> entry.partitions().stream())
        .forEach(one ->
            reported.merge(
                new TopicPartition(one.topic(), one.partition()),
                one,
                (first, other) -> first.isStopped() ? first : other));
    List<MirrorPartition> partitions =
        any.topics().stream()
            .sorted(Comparator.comparing(LinksReport.Topic::name))
            .flatMap(topic ->
                IntStream.range(0, topic.partitions())
                    .mapToObj(number -> new TopicPartition(topic.name(), number)))
            .map(name -> partition(name, reported.get(name), follows))
            .toList();
    Optional<LinksReport.Sync> sync =
        entries.stream().flatMap(entry -> Stream.ofNullable(entry.sync())).findFirst();
    LinkDefinition link = any.definition();
    return new LinkDescription(
        new NewLink(
            link.name(),
            link.bootstrapServers(),
            link.profile(),
            link.topics(),
            link.groups(),
            link.prefix(),
            link.replicationFactor(),
            link.copiesAccess()),
        LinkDescription.State.valueOf(any.state().name()),
        partitions,
        sync.flatMap(one -> duration(one.offsetsAgeMs())),
        sync.map(LinksReport.Sync::problems)
            .orElse(
                follows
                    ? List.of("No broker reports that it copies the topics and group offsets.")
                    : List.of()));
  }

  private static MirrorPartition partition(
      TopicPartition name, @Nullable Progress progress, boolean follows) {
    if (progress == null) {
      return new MirrorPartition(
          name,
          OptionalLong.empty(),
          Optional.empty(),
          0,
          /* isStopped= */ false,
          follows
              ? Optional.of("no leader of the mirror reports that it copies")
              : Optional.empty());
    }
    return new MirrorPartition(
        name,
        progress.lagRecords() < 0 ? OptionalLong.empty() : OptionalLong.of(progress.lagRecords()),
        duration(progress.lagMs()),
        progress.missedRecords(),
        progress.isStopped(),
        Optional.of(progress.problem()).filter(text -> !text.isEmpty()));
  }

  private static Optional<Duration> duration(long ms) {
    return ms < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(ms));
  }
}
