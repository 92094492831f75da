package dev.ritsem.node.internal.metrics;

import dev.ritsem.base.concurrent.NewestResult;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserTurns;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.broker.metrics.PrometheusText;
import dev.ritsem.client.internal.diagnostics.ClusterReader;
import dev.ritsem.node.internal.metrics.ClusterMetrics.Reading;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;

/** The paths that Prometheus scrapes: one on each node, and one on a single node. */
public final class MetricsRoutes {
  private MetricsRoutes() {}

  /**
   * The paths of a node that can read the whole cluster.
   *
   * @param periodically repeats the task that releases stale readings
   */
  public static List<HttpRoute> of(
      Metrics metrics, ClusterReader reader, Clock clock, Consumer<Runnable> periodically) {
    ClusterMetrics cluster = new ClusterMetrics(reader, clock);
    periodically.accept(cluster::releaseIfUnused);
    NewestResult<Reading> newest = new NewestResult<>();
    return List.of(
        HttpRoute.get("/metrics", "Returns this node's metrics in Prometheus text format.")
            .needs(AclOperation.DESCRIBE)
            .answer(
                call -> reply(PrometheusText.ofNode(metrics, new VisibleLabels(call.access())))),
        new UserTurns()
            .of(
                HttpRoute.get(
                        "/metrics/cluster",
                        "Returns cluster-wide metrics in Prometheus text format.")
                    .needs(AclOperation.DESCRIBE)
                    .answerLater(call -> scrape(call, cluster, newest))));
  }

  private static CompletionStage<HttpReply> scrape(
      HttpCall call, ClusterMetrics cluster, NewestResult<Reading> newest) {
    return newest.during(() ->
        call.after(cluster.read().thenAccept(newest::keep))
            .thenApply(kept -> reply(newest.get().text(new VisibleLabels(call.access())))));
  }

  /** The response with a text. */
  public static HttpReply reply(PrometheusText text) {
    return new HttpReply.LongText(PrometheusText.CONTENT_TYPE, text.parts(), text.heldBytes());
  }
}
