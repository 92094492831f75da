package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessCopied;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.LinkState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The links and the mirror topics of the cluster. */
public record LinksImage(
    PersistentMap<String, ClusterLink> links,
    PersistentMap<TopicId, Mirror> mirrors,
    CopiedAccess access) {
  /** The links in an image. */
  public static final ImagePart<LinksImage> PART =
      ImagePart.ofList(
          "links",
          new LinksImage(PersistentMap.empty(), PersistentMap.empty(), CopiedAccess.NONE),
          Entry.class,
          LinksImage::entries,
          LinksImage::ofEntries,
          LinkEvent.FORMATS);

  /** An element of a snapshot: one of the three. */
  public record Entry(
      @Nullable ClusterLink link, @Nullable Mirror mirror, @Nullable AccessCopied access) {}

  /** A mirror topic that exists. */
  public record Mirrored(TopicImage topic, Mirror mirror) {
    /** Whether records are removed from the middle of its logs. */
    public boolean isCompacted() {
      return topic.own(TopicSettings.CLEANUP_POLICY).contains("compact")
          || topic.own(TopicSettings.ERASURE_LAG_MS) >= 0;
    }
  }

  public static LinksImage of(ClusterImage image) {
    return image.get(PART);
  }

  private List<Entry> entries() {
    return Stream.of(
            links.values().stream().map(link -> new Entry(link, null, null)),
            mirrors.values().stream().map(mirror -> new Entry(null, mirror, null)),
            access.all().map(copied -> new Entry(null, null, copied)))
        .flatMap(entries -> entries)
        .toList();
  }

  private static LinksImage ofEntries(List<Entry> entries) {
    return new LinksImage(
        PersistentMap.of(
            entries.stream().flatMap(one -> Stream.ofNullable(one.link())).toList(),
            ClusterLink::name),
        PersistentMap.of(
            entries.stream().flatMap(one -> Stream.ofNullable(one.mirror())).toList(),
            Mirror::topicId),
        CopiedAccess.of(entries.stream().flatMap(one -> Stream.ofNullable(one.access())).toList()));
  }

  /**
   * Finds a link.
   *
   * @throws WireException RESOURCE_NOT_FOUND
   */
  public ClusterLink require(String name) {
    ClusterLink link = links.get(name);
    if (link == null) {
      throw new WireException(ErrorCode.RESOURCE_NOT_FOUND, "There is no link %s.".formatted(name));
    }
    return link;
  }

  /**
   * Finds a link that copies.
   *
   * @throws WireException RESOURCE_NOT_FOUND or INVALID_REQUEST
   */
  public ClusterLink requireFollowing(String name) {
    ClusterLink link = require(name);
    if (link.state() != LinkState.FOLLOWING) {
      throw WireException.invalidRequest("The link %s is paused or promoted.".formatted(name));
    }
    return link;
  }

  /** The topics that are mirrors of a link now, ordered by ID. */
  public static List<Mirrored> mirrorsOf(ClusterImage image, String link) {
    List<Mirrored> all = new ArrayList<>();
    for (Mirror mirror : of(image).mirrors()) {
      TopicImage topic = TopicsImage.of(image).find(mirror.topicId());
      if (topic != null && MirrorTopics.linkOf(topic).equals(link)) {
        all.add(new Mirrored(topic, mirror));
      }
    }
    return all;
  }

  /** Whether a topic was copied from a cluster that may have given this id to another producer. */
  public static boolean isAmbiguous(ClusterImage image, long producerId, TopicId topic) {
    return producerId >= 0
        && producerId < ProducerIdsImage.of(image).lowestUsable()
        && of(image).mirrors().get(topic) != null;
  }

  LinksImage with(ClusterLink link) {
    return new LinksImage(links.put(link.name(), link), mirrors, access);
  }

  LinksImage with(CopiedAccess copied) {
    return new LinksImage(links, mirrors, copied);
  }

  LinksImage without(String link) {
    return new LinksImage(links.remove(link), mirrors, access.without(link));
  }

  LinksImage with(Mirror mirror) {
    return new LinksImage(links, mirrors.put(mirror.topicId(), mirror), access);
  }

  LinksImage changing(TopicId id, UnaryOperator<Mirror> change) {
    return with(change.apply(Objects.requireNonNull(mirrors.get(id))));
  }
}
