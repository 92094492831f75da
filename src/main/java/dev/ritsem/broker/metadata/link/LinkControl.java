package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.WireException;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.link.LinkEvent.LinkChanged;
import dev.ritsem.broker.metadata.link.LinkEvent.LinkDeleted;
import dev.ritsem.broker.metadata.link.LinkEvent.MirrorStopped;
import dev.ritsem.broker.metadata.link.LinkRequest.BeginRestore;
import dev.ritsem.broker.metadata.link.LinkRequest.ChangeLinkState;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyCredentials;
import dev.ritsem.broker.metadata.link.LinkRequest.CreateLink;
import dev.ritsem.broker.metadata.link.LinkRequest.DeleteLink;
import dev.ritsem.broker.metadata.link.LinkRequest.FinishRestore;
import dev.ritsem.broker.metadata.link.LinkRequest.FollowSource;
import dev.ritsem.broker.metadata.link.LinkRequest.NoteCaughtUp;
import dev.ritsem.broker.metadata.link.LinkRequest.RefusedTopic;
import dev.ritsem.broker.metadata.link.LinkRequest.SourceTopic;
import dev.ritsem.broker.metadata.link.LinkRequest.StopMirror;
import dev.ritsem.broker.metadata.link.LinksImage.Mirrored;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The controller's decisions about links and their mirrors. */
public final class LinkControl implements SubjectControl {
  /** Each has connections and a thread on every broker. */
  static final int LINKS_MAX = 32;

  private final MirrorTopics topics;
  private final ClockAndRandomness sources;

  public LinkControl(MirrorTopics topics, ClockAndRandomness sources) {
    this.topics = topics;
    this.sources = sources;
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(
        CreateLink.class, (image, request) -> counted(create(image, request.definition())));
    decisions.on(ChangeLinkState.class, LinkControl::changeState);
    decisions.on(DeleteLink.class, (image, request) -> counted(delete(image, request.name())));
    decisions.on(FollowSource.class, this::follow);
    decisions.on(
        BeginRestore.class,
        (image, request, policies) ->
            new RestoreDecisions(topics, request.restore(), policies)
                .begin(image, sources.clock().nowMs()));
    decisions.on(
        FinishRestore.class,
        (image, request) ->
            promote(List.of(), RestoreDecisions.unfinished(image, request.topics())));
    decisions.on(
        CopyAccess.class,
        (image, request) -> counted(new AccessDecisions(image, request.link()).of(request)));
    decisions.on(
        CopyCredentials.class,
        (image, request) -> counted(new AccessDecisions(image, request.link()).of(request)));
    decisions.on(NoteCaughtUp.class, (image, request) -> counted(caughtUp(image, request)));
    decisions.on(StopMirror.class, (image, request) -> counted(stop(image, request)));
  }

  private static ControllerResult<Integer> counted(List<MetadataEvent> events) {
    return new ControllerResult<>(events, events.size());
  }

  private List<MetadataEvent> create(ClusterImage image, LinkDefinition definition) {
    definition.validate();
    ClusterLink link = new ClusterLink(definition, LinkState.FOLLOWING);
    ClusterLink existing = LinksImage.of(image).links().get(link.name());
    if (link.equals(existing)) {
      return List.of();
    }
    boolean replaces =
        existing != null && existing.state() == LinkState.PROMOTED && definition.reverses();
    if (existing != null && !replaces) {
      throw WireException.invalidRequest("The link %s already exists.".formatted(link.name()));
    }
    if (!replaces && LinksImage.of(image).links().size() == LINKS_MAX) {
      throw WireException.invalidRequest(
          "A cluster can have at most %s links. Delete one first.".formatted(LINKS_MAX));
    }
    return Stream.<MetadataEvent>concat(
            ProducerIdsImage.of(image).moveToRandomRange(sources.random()).stream(),
            Stream.of(new LinkChanged(link)))
        .toList();
  }

  private static ControllerResult<Integer> changeState(
      ClusterImage image, ChangeLinkState request) {
    if (request.state() == LinkState.PROMOTED) {
      return promote(image, request.name());
    }
    ClusterLink link = LinksImage.of(image).require(request.name());
    if (link.state() == LinkState.PROMOTED) {
      throw WireException.invalidRequest(
          "The link %s is promoted, which is final.".formatted(link.name()));
    }
    return counted(inState(link, request.state()));
  }

  private static List<MetadataEvent> inState(ClusterLink link, LinkState state) {
    return link.state() == state
        ? List.of()
        : List.of(new LinkChanged(new ClusterLink(link.definition(), state)));
  }

  /** A mirror that is undeleted later can outlast its link, and is promoted by that link's name. */
  private static ControllerResult<Integer> promote(ClusterImage image, String name) {
    List<Mirrored> mirrors = LinksImage.mirrorsOf(image, name);
    List<MetadataEvent> events = new ArrayList<>();
    if (mirrors.isEmpty() || LinksImage.of(image).links().get(name) != null) {
      events.addAll(inState(LinksImage.of(image).require(name), LinkState.PROMOTED));
    }
    return promote(events, mirrors.stream().map(Mirrored::topic).toList());
  }

  /** As many as fit into one write, because a failover must not cut the events of a topic. */
  private static ControllerResult<Integer> promote(
      List<MetadataEvent> first, List<TopicImage> mirrors) {
    List<MetadataEvent> events = new ArrayList<>(first);
    long bytes = first.stream().mapToLong(EventWrites::sizeOf).sum();
    int promoted = 0;
    for (TopicImage mirror : mirrors) {
      List<MetadataEvent> own = MirrorTopics.promote(mirror);
      bytes += own.stream().mapToLong(EventWrites::sizeOf).sum();
      if (promoted > 0 && bytes > EventWrites.BYTES_MAX) {
        break;
      }
      events.addAll(own);
      promoted++;
    }
    return new ControllerResult<>(events, promoted);
  }

  private static List<MetadataEvent> delete(ClusterImage image, String name) {
    var _ = LinksImage.of(image).require(name);
    List<Mirrored> mirrors = LinksImage.mirrorsOf(image, name);
    if (!mirrors.isEmpty()) {
      throw WireException.invalidRequest(
          "The link %s still has mirror topics, such as %s. Promote it to keep them, or pause it and delete them."
              .formatted(name, mirrors.getFirst().topic().name()));
    }
    return List.of(new LinkDeleted(name));
  }

  private ControllerResult<List<RefusedTopic>> follow(
      ClusterImage before, FollowSource request, PolicyVerdicts policies) {
    ClusterLink link = LinksImage.of(before).requireFollowing(request.link());
    ClusterImage image = before;
    List<MetadataEvent> events = new ArrayList<>();
    List<RefusedTopic> refused = new ArrayList<>();
    for (SourceTopic source : request.topics()) {
      try {
        List<MetadataEvent> changes =
            new MirrorDecisions(topics, image, link.definition(), source, policies)
                .follow(sources.clock().nowMs());
        events.addAll(changes);
        image = image.applyAll(changes);
      } catch (WireException e) {
        refused.add(new RefusedTopic(source.name(), Objects.toString(e.getMessage(), "")));
      }
    }
    return new ControllerResult<>(events, refused);
  }

  private static List<MetadataEvent> caughtUp(ClusterImage image, NoteCaughtUp request) {
    return request.mirrors().stream()
        .filter(one -> LinksImage.of(image).mirrors().get(one.topicId()) != null)
        .map(MetadataEvent.class::cast)
        .toList();
  }

  private static List<MetadataEvent> stop(ClusterImage image, StopMirror request) {
    Mirror mirror = LinksImage.of(image).mirrors().get(request.mirror());
    if (mirror == null) {
      return List.of();
    }
    Set<Integer> known = mirror.stoppedPartitions();
    List<MirrorStop> stops =
        request.stops().stream().filter(stop -> !known.contains(stop.partition())).toList();
    return stops.isEmpty() ? List.of() : List.of(new MirrorStopped(mirror.topicId(), stops));
  }
}
