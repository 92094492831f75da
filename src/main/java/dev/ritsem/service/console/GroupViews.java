package dev.ritsem.service.console;

import dev.ritsem.base.SearchedText;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.internal.diagnostics.GroupLag;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The groups with their lag. */
final class GroupViews {
  private static final int TOPICS_MAX = 3;

  private final ClusterReadings readings;

  GroupViews(ClusterReadings readings) {
    this.readings = readings;
  }

  /**
   * A group in the list.
   *
   * @param topics the first of those that it reads
   * @param topicCount all of them
   * @param lag null if not known
   * @param verdict the lag with its cause, in words
   */
  record GroupRow(
      String group,
      String state,
      String type,
      List<String> topics,
      int topicCount,
      @Nullable Long lag,
      @Nullable Long seconds,
      @Nullable Long catchUpSeconds,
      String verdict) {
    static GroupRow of(GroupLag group) {
      List<String> topics =
          group.partitions().stream().map(PartitionLag::topic).distinct().sorted().toList();
      return new GroupRow(
          group.group(),
          group.state(),
          group.type(),
          List.copyOf(topics.subList(0, Math.min(TOPICS_MAX, topics.size()))),
          topics.size(),
          group.lag(),
          group.seconds(),
          group.catchUpSeconds(),
          group.verdict());
    }
  }

  /**
   * Some groups of the whole cluster.
   *
   * @param missing why there may be more
   */
  record GroupsView(int total, List<GroupRow> rows, List<String> missing) {}

  CompletionStage<GroupsView> list(HttpCall call) {
    SearchedText search = new SearchedText(call.parameter("search").orElse(""));
    Comparator<GroupLag> order =
        switch (call.parameter("sort").orElse("seconds")) {
          case "name" -> Comparator.comparing(GroupLag::group);
          case "lag" -> GroupLag.BY_LAG;
          default -> GroupLag.BY_AGE;
        };
    return call.after(readings.groups.get())
        .thenApply(all -> {
          Page<GroupLag> page =
              Page.of(
                  call,
                  all.groups().stream()
                      .filter(group -> search.isIn(group.group()))
                      .flatMap(VisibleParts.groups(call))
                      .sorted(order)
                      .toList());
          return new GroupsView(
              page.total(),
              page.rows().stream().map(GroupRow::of).toList(),
              VisibleParts.missing(call, all));
        });
  }

  CompletionStage<GroupLag> one(HttpCall call) {
    String name = call.part("group");
    return call.after(readings.groups.get())
        .thenApply(all -> VisibleParts.requireGroup(call, all, name, "group " + name))
        .thenApply(VisibleParts.groups(call))
        .thenApply(
            shown -> shown.findFirst().orElseThrow(() -> HttpException.notFound("group " + name)));
  }
}
