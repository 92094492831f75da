package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.client.admin.Health.Problem;
import dev.ritsem.client.admin.Health.Status;
import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.LinkDescription.MirrorPartition;
import dev.ritsem.client.internal.admin.ClusterLinks;
import dev.ritsem.wire.calls.RitsemCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The problems of links. */
final class LinkProblems {
  static final String KIND = "link-behind";

  /** A mirror that is older than this is a problem. */
  private static final Duration LAG_MAX = Duration.ofMinutes(1);

  private LinkProblems() {}

  /** Asks the running brokers. What one of them does not report shows as a problem of the link. */
  static CompletionStage<List<Problem>> read(ClusterReader reader, ClusterState state) {
    return ClusterReader.merged(
            state.brokers().keySet().stream()
                .filter(state::isUp)
                .map(broker ->
                    reader
                        .callOne(broker, RitsemCalls.DESCRIBE_LINKS, new RitsemCalls.Empty())
                        .thenApply(report -> Map.of(broker, report)))
                .toList())
        .thenApply(reports ->
            ClusterLinks.merge(reports.values()).stream()
                .flatMap(link -> of(link).stream())
                .toList());
  }

  static Optional<Problem> of(LinkDescription link) {
    String name = link.link().name();
    return whatIsWrong(link)
        .map(text ->
            HealthRules.problem(
                Status.DEGRADED,
                KIND,
                "Link %s %s".formatted(name, text),
                List.of(name),
                "Run 'ritsem link status %s'".formatted(name)));
  }

  private static Optional<String> whatIsWrong(LinkDescription link) {
    if (link.state() == LinkDescription.State.PAUSED) {
      return Optional.of("is paused");
    }
    List<MirrorPartition> stuck =
        link.partitions().stream().filter(one -> one.problem().isPresent()).toList();
    if (!stuck.isEmpty()) {
      return Optional.of(
          "does not copy %s; %s: %s"
              .formatted(
                  HealthRules.count(stuck.size(), "partition"),
                  stuck.getFirst().partition(),
                  stuck.getFirst().problem().orElseThrow()));
    }
    if (!link.problems().isEmpty()) {
      return Optional.of("has a problem: " + link.problems().getFirst());
    }
    if (link.partitions().stream().anyMatch(one -> one.lagTime().isEmpty())) {
      return Optional.of("has not caught up with its source yet");
    }
    return MirrorPartition.lagTimeOf(link.partitions())
        .filter(lag -> lag.compareTo(LAG_MAX) > 0)
        .map(lag -> "is %s s behind its source".formatted(lag.toSeconds()));
  }
}
