package dev.ritsem.service.console;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.client.admin.Health;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.Connectors;
import dev.ritsem.client.internal.diagnostics.GroupLags;
import dev.ritsem.client.internal.diagnostics.HealthRules;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import dev.ritsem.client.internal.diagnostics.TopicRates;
import dev.ritsem.service.console.GroupViews.GroupRow;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The first page: what is wrong in the cluster, with the next step. */
final class HealthPage {
  /** Groups on the first page, and from which age of their oldest unread record on. */
  private static final int BEHIND_MAX = 3;

  private static final long BEHIND_S = 60;

  private final ClusterReadings readings;

  HealthPage(ClusterReadings readings) {
    this.readings = readings;
  }

  /** A disk of a node. */
  record Disk(int node, String path, boolean failed, long usableBytes, long usedBytes) {}

  /**
   * The first page.
   *
   * @param silent nodes that do not say which disks they have, with the reason
   * @param recordsPerSecond null until it is known
   * @param lag of all groups; null if it is unknown, or the user may not see all of them
   * @param behind the groups that are furthest behind, if it is more than a minute
   */
  record HealthView(
      String clusterId,
      Health health,
      ClusterPicture picture,
      List<Disk> disks,
      SortedMap<Integer, String> silent,
      @Nullable Double recordsPerSecond,
      @Nullable Long lag,
      List<GroupRow> behind) {
    private HealthView with(Health more) {
      return new HealthView(clusterId, more, picture, disks, silent, recordsPerSecond, lag, behind);
    }
  }

  CompletionStage<HealthView> read(HttpCall call) {
    CompletionStage<GroupLags> lags =
        call.after(ClusterReadings.soon(readings.groups, ClusterReadings.UNKNOWN_GROUPS));
    CompletionStage<Connectors> connected =
        call.after(ClusterReadings.soon(readings.connectors, Connectors.NONE));
    return call.after(readings.state.get())
        .thenCompose(whole ->
            call.after(readings.disks(whole))
                // They are read less often than the topics.
                .thenApply(disks -> disks.of(whole.topics().keySet()))
                .thenCombine(lags, (disks, all) -> health(call, whole, disks, all)))
        .thenCombine(
            connected, (view, connectors) -> view.with(HealthRules.with(view.health(), connectors)))
        .thenCombine(
            call.after(ClusterReadings.soon(readings.links, List.of())),
            (view, problems) ->
                view.with(HealthRules.plus(view.health(), VisibleParts.ofLinks(call, problems))))
        .thenCombine(
            call.after(readings.balancer.get()),
            (view, report) ->
                view.with(HealthRules.with(view.health(), VisibleParts.of(call, report))));
  }

  private HealthView health(
      HttpCall call, ClusterState whole, LogDirectories disks, GroupLags all) {
    ClusterState known = VisibleParts.of(call, whole);
    GroupLags lags = VisibleParts.of(call, all);
    return new HealthView(
        known.clusterId(),
        HealthRules.of(known, disks, lags),
        ClusterPicture.of(known, readings.consoles.latest().orElse(Map.of())),
        disks.known().stream()
            .map(one ->
                new Disk(
                    one.broker(), one.path(), one.failed(), one.usableBytes(), one.usedBytes()))
            .sorted(Comparator.comparingInt(Disk::node).thenComparing(Disk::path))
            .toList(),
        disks.missing(),
        readings.rates.latest().map(TopicRates::total).orElse(null),
        VisibleParts.seesAllLag(call, all, whole)
            ? ClusterPicture.totalLag(lags).orElse(null)
            : null,
        behind(lags));
  }

  private static List<GroupRow> behind(GroupLags groups) {
    return groups.groups().stream()
        .filter(group -> group.seconds() != null && group.seconds() >= BEHIND_S)
        .sorted(Comparator.comparingLong(group -> -Objects.requireNonNull(group.seconds())))
        .limit(BEHIND_MAX)
        .map(GroupRow::of)
        .toList();
  }
}
