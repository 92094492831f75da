package dev.ritsem.simulation;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.client.internal.admin.ClusterLinks;
import dev.ritsem.wire.calls.LinkComparison;
import dev.ritsem.wire.calls.LinkComparison.Fence;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.EnvelopeResponseData;

/**
 * An operator who does what {@code ritsem link switch} does, and checks the invariant
 * SwitchIsExact. The source's fence is lifted afterwards, so that its clients can finish.
 */
final class LinkSwitchover {
  private static final int PATIENCE_MS = 8_000;
  private static final int CALL_MS_MAX = 2_000;

  /** For so long the fence must hold after the last comparison. */
  private static final int HOLD_MS = 1_500;

  private final Cluster cluster;
  private final String link;
  private final long startMs;
  private final Supplier<Collection<ObservedMirror>> mirrors;

  /** The ends of the sources when the comparison allowed the promotion. */
  private final Map<ObservedMirror, Long> finalEnds = new LinkedHashMap<>();

  private long endMs;
  private long nextCallMs;
  private boolean isFenced;

  LinkSwitchover(
      Cluster cluster, String link, long startMs, Supplier<Collection<ObservedMirror>> mirrors) {
    this.cluster = cluster;
    this.link = link;
    this.startMs = startMs;
    this.endMs = startMs + PATIENCE_MS;
    this.mirrors = mirrors;
  }

  /** Whether the link is to be promoted. */
  boolean hasSucceeded() {
    return !finalEnds.isEmpty();
  }

  boolean isOver() {
    return cluster.scheduler().nowMs() >= endMs && !sourceIsFenced();
  }

  void step() {
    long nowMs = cluster.scheduler().nowMs();
    if (nowMs >= endMs) {
      liftFence();
    } else if (hasSucceeded()) {
      finalEnds.forEach(ObservedMirror::checkSourceEndsAt);
    } else if (nowMs >= Math.max(startMs, nextCallMs)) {
      nextCallMs = nowMs + CALL_MS_MAX;
      if (isFenced) {
        call(RitsemCalls.COMPARE_LINK, new RitsemCalls.LinkName(link), this::compared);
      } else {
        cluster.trace().fault("the link's source is to be fenced");
        call(
            RitsemCalls.FENCE_SOURCE,
            new RitsemCalls.FenceChange(link, true),
            done -> isFenced = true);
      }
    }
  }

  private void compared(LinkComparison found) {
    long nowMs = cluster.scheduler().nowMs();
    isFenced = found.fence() == Fence.CLOSED;
    if (isFenced && ClusterLinks.backlogOf(found).isEmpty() && nowMs < endMs && !hasSucceeded()) {
      cluster.trace().fault("the link has everything: " + found);
      cluster.observer().checkDisks();
      mirrors.get().forEach(mirror -> finalEnds.put(mirror, mirror.checkHasEverything()));
      endMs = nowMs + HOLD_MS;
    }
  }

  private <Q, R> void call(RitsemCall<Q, R> call, Q request, Consumer<R> onResult) {
    BrokersImage.of(cluster.observer().image()).active().stream()
        .map(BrokerRegistration::id)
        .min(Comparator.naturalOrder())
        .ifPresent(broker ->
            cluster.inBroker(
                broker,
                process ->
                    process
                        .broker()
                        .frontEnd()
                        .dispatch(
                            0,
                            call.request(request),
                            (short) 0,
                            response ->
                                cluster
                                    .scheduler()
                                    .afterMs(
                                        0,
                                        () ->
                                            responded(
                                                call,
                                                (EnvelopeResponseData) response,
                                                onResult)))));
  }

  private <R> void responded(
      RitsemCall<?, R> call, EnvelopeResponseData response, Consumer<R> onResult) {
    nextCallMs = 0;
    if (response.errorCode() == ErrorCode.NONE.code()) {
      onResult.accept(call.result(response));
    }
  }

  private boolean sourceIsFenced() {
    TopicImage source = TopicsImage.of(cluster.observer().image()).find(ClusterScenario.TOPIC);
    return source != null && source.isFenced();
  }

  private void liftFence() {
    if (sourceIsFenced()) {
      Operator.ask(
          cluster,
          new AlterTopicConfigs(
              List.of(
                  ConfigAlteration.incremental(
                      ClusterScenario.TOPIC, List.of(ConfigOperation.set(LinkConfigs.FENCED, "")))),
              /* validateOnly= */ false));
    }
  }
}
