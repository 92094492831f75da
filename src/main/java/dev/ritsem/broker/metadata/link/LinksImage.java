package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The links and the mirror topics of the cluster. */
public record LinksImage(
    PersistentMap<String, ClusterLink> links, PersistentMap<TopicId, Mirror> mirrors) {
  /** The links in an image. */
  public static final ImagePart<LinksImage> PART =
      ImagePart.ofList(
          "links",
          new LinksImage(PersistentMap.empty(), PersistentMap.empty()),
          Entry.class,
          LinksImage::entries,
          LinksImage::ofEntries,
          LinkEvent.FORMATS);

  /** An element of a snapshot: one of the two. */
  public record Entry(@Nullable ClusterLink link, @Nullable Mirror mirror) {}

  /** A mirror topic that exists. */
  public record Mirrored(TopicImage topic, Mirror mirror) {}

  public static LinksImage of(ClusterImage image) {
    return image.get(PART);
  }

  private List<Entry> entries() {
    return Stream.concat(
            links.values().stream().map(link -> new Entry(link, null)),
            mirrors.values().stream().map(mirror -> new Entry(null, mirror)))
        .toList();
  }

  private static LinksImage ofEntries(List<Entry> entries) {
    return new LinksImage(
        PersistentMap.of(
            entries.stream().flatMap(one -> Stream.ofNullable(one.link())).toList(),
            ClusterLink::name),
        PersistentMap.of(
            entries.stream().flatMap(one -> Stream.ofNullable(one.mirror())).toList(),
            Mirror::topicId));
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

  LinksImage with(ClusterLink link) {
    return new LinksImage(links.put(link.name(), link), mirrors);
  }

  LinksImage without(String link) {
    return new LinksImage(links.remove(link), mirrors);
  }

  LinksImage with(Mirror mirror) {
    return new LinksImage(links, mirrors.put(mirror.topicId(), mirror));
  }

  LinksImage changing(TopicId id, UnaryOperator<Mirror> change) {
    return with(change.apply(Objects.requireNonNull(mirrors.get(id))));
  }
}
