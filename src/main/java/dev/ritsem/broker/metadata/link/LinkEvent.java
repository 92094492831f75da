package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/** A change of links or mirrors. */
public interface LinkEvent extends MetadataEvent {
  /** All formats of these events. */
  List<EventFormat<?>> FORMATS =
      List.of(
          new EventFormat<>("link-changed-1", LinkChanged.class),
          new EventFormat<>("link-deleted-1", LinkDeleted.class),
          new EventFormat<>("mirror-created-1", MirrorCreated.class),
          new EventFormat<>("mirror-caught-up-1", MirrorCaughtUp.class),
          new EventFormat<>("mirror-stopped-1", MirrorStopped.class),
          new EventFormat<>("access-copied-1", AccessCopied.class),
          new EventFormat<>("access-released-1", AccessReleased.class));

  /** The maximum size of the fields that have a fixed one. */
  int FIELDS_BYTES_MAX = 160;

  LinksImage applyTo(LinksImage links);

  @Override
  default ClusterImage applyTo(ClusterImage image) {
    return image.with(LinksImage.PART, applyTo(LinksImage.of(image)));
  }

  /** A link was created, or has another state. */
  record LinkChanged(ClusterLink link) implements LinkEvent {
    @Override
    public long storedBytesMax() {
      return FIELDS_BYTES_MAX + CborFields.bytesMax(link.definition().texts());
    }

    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.with(link);
    }
  }

  /** A link without mirrors was deleted. */
  record LinkDeleted(String name) implements LinkEvent {
    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(name);
    }

    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.without(name);
    }
  }

  /** Follows the creation of the topic. */
  record MirrorCreated(Mirror mirror) implements LinkEvent {
    @Override
    public long storedBytesMax() {
      return FIELDS_BYTES_MAX + CborFields.bytesMax(mirror.sourceTopic());
    }

    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.with(mirror);
    }
  }

  /** See {@link Mirror#caughtUpAtMs}. */
  record MirrorCaughtUp(TopicId topicId, long timeMs) implements LinkEvent {
    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.changing(topicId, mirror -> mirror.caughtUpAt(timeMs));
    }
  }

  /** Further partitions of a mirror have stopped. */
  record MirrorStopped(TopicId topicId, List<MirrorStop> stops) implements LinkEvent {
    private static final int STOP_BYTES_MAX = 64;

    public MirrorStopped {
      stops = List.copyOf(stops);
    }

    @Override
    public long storedBytesMax() {
      return FIELDS_BYTES_MAX + (long) STOP_BYTES_MAX * stops.size();
    }

    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.changing(topicId, mirror -> mirror.plus(stops));
    }
  }

  /** A link has created an item, or taken it over. */
  record AccessCopied(String link, AccessItem item) implements LinkEvent {
    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(link) + item.storedBytesMax();
    }

    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.with(links.access().with(this));
    }
  }

  /** A link has deleted what it had {@linkplain AccessCopied created}. */
  record AccessReleased(AccessItem item) implements LinkEvent {
    @Override
    public long storedBytesMax() {
      return item.storedBytesMax();
    }

    @Override
    public LinksImage applyTo(LinksImage links) {
      return links.with(links.access().without(item));
    }
  }
}
