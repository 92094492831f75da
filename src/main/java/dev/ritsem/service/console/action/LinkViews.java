package dev.ritsem.service.console.action;

import dev.ritsem.base.LetterCase;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.LinkDescription.MirrorPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The links, as the console shows them. */
final class LinkViews {
  private static final int PROBLEMS_MAX = 5;

  private LinkViews() {}

  /**
   * @param lagRecords null if it is unknown for a partition, and so is {@code lagMs}
   * @param problems the first few
   */
  private record Row(
      String name,
      String source,
      String state,
      int partitions,
      @Nullable Long lagRecords,
      @Nullable Long lagMs,
      List<String> problems) {}

  static CompletionStage<?> list(HttpCall call, UserCluster cluster) {
    return cluster
        .admin()
        .describeLinks()
        .thenApply(all -> all.stream().map(LinkViews::row).toList());
  }

  private static Row row(LinkDescription link) {
    return new Row(
        link.link().name(),
        link.link().source(),
        LetterCase.lower(link.state().name()),
        link.partitions().size(),
        MirrorPartition.lagRecordsOf(link.partitions()).orElse(null),
        MirrorPartition.lagTimeOf(link.partitions()).map(Duration::toMillis).orElse(null),
        Stream.concat(
                link.problems().stream(),
                link.partitions().stream()
                    .flatMap(
                        one -> one.problem().map(why -> one.partition() + ": " + why).stream()))
            .limit(PROBLEMS_MAX)
            .toList());
  }
}
