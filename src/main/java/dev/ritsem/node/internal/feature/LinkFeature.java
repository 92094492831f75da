package dev.ritsem.node.internal.feature;

import akka.Done;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.link.LinkMetrics;
import dev.ritsem.broker.link.LinkSettings;
import dev.ritsem.broker.link.LinkSources;
import dev.ritsem.broker.link.RunningLinks;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.link.LinkRequest;
import dev.ritsem.broker.metadata.link.LinkRequest.ChangeLinkState;
import dev.ritsem.broker.metadata.link.LinkRequest.CreateLink;
import dev.ritsem.broker.metadata.link.LinkRequest.DeleteLink;
import dev.ritsem.broker.metadata.link.Promotions;
import dev.ritsem.broker.security.access.AccessSettings;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Links, which copy topics from other clusters. */
public final class LinkFeature implements Feature {
  private final Function<NodeContext, LinkSources> sources;
  private @Nullable RunningLinks links;

  /**
   * @param sources usually {@link #connectedSources}
   */
  public LinkFeature(Function<NodeContext, LinkSources> sources) {
    this.sources = sources;
  }

  static LinkSources connectedSources(NodeContext node) {
    ConnectedSources connected = new ConnectedSources(node.settings());
    node.shutdown().onEnd(connected::closeAll);
    return connected;
  }

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(LinkSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    RunningLinks running =
        new RunningLinks(
            new RunningLinks.Parts(
                node.nodeId(),
                node.images(),
                node.controller(),
                node.replicas(),
                node.cluster().brokers(),
                node.cluster().lease(),
                sources.apply(node),
                AccessSettings.superUsers(node.settings()),
                node.blockingIo(),
                node.clock(),
                node.timers(),
                node.settings().get(LinkSettings.SYNC_INTERVAL_MS)));
    links = running;
    node.handlers()
        .calls()
        .addAsync(RitsemCalls.CREATE_LINK, (link, user) -> ask(node, user, new CreateLink(link)))
        .addAsync(RitsemCalls.CHANGE_LINK, (change, user) -> change(node, user, change))
        .addAsync(
            RitsemCalls.DELETE_LINK, (link, user) -> ask(node, user, new DeleteLink(link.name())))
        .addAsync(RitsemCalls.DESCRIBE_LINKS, (empty, user) -> running.describe())
        .addAsync(RitsemCalls.REPORT_MIRRORS, (empty, user) -> running.describe())
        .addAsync(RitsemCalls.COMPARE_LINK, (link, user) -> running.compare(link.name()))
        .addAsync(
            RitsemCalls.FENCE_SOURCE,
            (change, user) ->
                running
                    .fenceSource(change.name(), change.isFenced())
                    .thenApply(done -> new RitsemCalls.Empty()))
        .add(RitsemCalls.EXPORT_CREDENTIALS, empty -> running.exportCredentials())
        .add(RitsemCalls.DESCRIBE_FENCES, empty -> running.describeFences())
        .addAsync(RitsemCalls.VERIFY_MIRROR, (at, user) -> running.verify(at));
    node.metrics().add(new LinkMetrics(running));
  }

  private static CompletionStage<RitsemCalls.Empty> change(
      NodeContext node, RequestAccess user, RitsemCalls.LinkChange change) {
    ChangeLinkState request = new ChangeLinkState(change.name(), change.state());
    return change.state() == LinkState.PROMOTED
        ? Promotions.complete(user.asClientOf(node.controller()), request)
            .thenApply(done -> new RitsemCalls.Empty())
        : ask(node, user, request);
  }

  private static CompletionStage<RitsemCalls.Empty> ask(
      NodeContext node, RequestAccess user, LinkRequest<Integer> request) {
    return user.asClientOf(node.controller())
        .ask(request)
        .thenApply(changes -> new RitsemCalls.Empty());
  }

  @Override
  public void startServed(NodeContext node) {
    RunningLinks running = Objects.requireNonNull(links);
    ImagePublisher.Subscription subscription = node.images().subscribe(running::imageChanged);
    running.imageChanged(node.images().current());
    node.shutdown()
        .onUnbind("links", () -> running.close().thenApply(closed -> Done.getInstance()));
    node.shutdown().onEnd(subscription::cancel);
  }
}
