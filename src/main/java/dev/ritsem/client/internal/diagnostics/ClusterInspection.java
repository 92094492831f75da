package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.ClusterChecks.Finding;
import dev.ritsem.client.internal.diagnostics.ClusterChecks.NodeFacts;
import dev.ritsem.client.internal.diagnostics.LogDirectoryReader.LogDirectories;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Collects from all nodes what {@link ClusterChecks} checks. */
final class ClusterInspection {
  private final ClusterReader reader;
  private final Clock clock;

  ClusterInspection(ClusterReader reader, Clock clock) {
    this.reader = reader;
    this.clock = clock;
  }

  /** Inspects the cluster once. */
  CompletionStage<List<Finding>> run() {
    return reader
        .state()
        .thenCompose(state -> {
          List<CompletionStage<Map<Integer, NodeFacts>>> facts = new ArrayList<>();
          state.brokers().keySet().forEach(node -> facts.add(facts(node)));
          CompletionStage<LogDirectories> directories = reader.logDirectories(state);
          CompletionStage<@Nullable Long> ahead = ahead();
          return ClusterReader.merged(facts)
              .thenCombine(directories, Map::entry)
              .thenCombine(
                  ahead,
                  (found, clockMs) ->
                      ClusterChecks.of(state, found.getKey(), found.getValue(), clockMs));
        });
  }

  private CompletionStage<Map<Integer, NodeFacts>> facts(int node) {
    long begin = clock.nanoTime();
    return reader
        .askOne(
            node,
            ApiKeys.API_VERSIONS,
            new ApiVersionsRequestData()
                .setClientSoftwareName("ritsem")
                .setClientSoftwareVersion("1"),
            ApiVersionsResponseData.class)
        .thenCompose(versions -> {
          long ms = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - begin);
          Map<Short, Short> highest = new HashMap<>();
          versions.apiKeys().forEach(api -> highest.put(api.apiKey(), api.maxVersion()));
          return reader
              .settings(node, ClusterChecks.SHARED)
              .thenApply(settings -> Map.of(node, new NodeFacts(ms, highest, settings)));
        });
  }

  /** The quorum's leader reports when it was last in step with itself: now. */
  private CompletionStage<@Nullable Long> ahead() {
    return reader.quorumTime().thenApply(time -> time <= 0 ? null : time - clock.nowMs());
  }
}
