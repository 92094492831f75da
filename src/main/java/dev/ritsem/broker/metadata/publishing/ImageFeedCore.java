package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The core of {@link ImageFeed}. It caches recent events in encoded form; brokers that are further
 * behind get the whole image. Large transfers are sent in several parts. If a started transfer is
 * no longer available, a new one starts.
 */
final class ImageFeedCore {
  /** The size limit of the cached events. */
  static final int KEPT_BYTES_MAX = 8 * 1024 * 1024;

  /** Consecutive events; the last one has the image's version. */
  private final Deque<Event> events = new ArrayDeque<>();

  private final int keptBytesMax;
  private int keptBytes;
  private ClusterImage image = ClusterImage.EMPTY;
  private @Nullable WholeImage wholeImage;

  private record Event(long version, ByteBuffer bytes) {}

  private record WholeImage(long version, ByteBuffer bytes) {}

  private record Transfer(long from, long to, ByteBuffer bytes) {}

  ImageFeedCore(int keptBytesMax) {
    this.keptBytesMax = keptBytesMax;
  }

  ClusterImage image() {
    return image;
  }

  /** Starts from the image with which a controller has recovered. */
  void recovered(ClusterImage recovered) {
    events.clear();
    keptBytes = 0;
    wholeImage = null;
    image = recovered;
  }

  /** Adds committed events and the image to which they led. */
  void committed(List<MetadataEvent> added, ClusterImage after) {
    if (after.version() != image.version() + added.size()) {
      throw new IllegalStateException(
          "%s events cannot advance the metadata from version %s to %s"
              .formatted(added.size(), image.version(), after.version()));
    }
    long version = image.version();
    for (MetadataEvent event : added) {
      ByteBuffer bytes = ImageTransfer.ofEvent(event);
      events.addLast(new Event(++version, bytes));
      keptBytes += bytes.remaining();
    }
    image = after;
    while (keptBytes > keptBytesMax && !events.isEmpty()) {
      keptBytes -= events.removeFirst().bytes().remaining();
    }
  }

  /** The next part for a broker, or empty if it is up to date. */
  Optional<ImageTransferPart> answer(ImageFetchRequest request) {
    if (request.version() >= image.version()) {
      return Optional.empty();
    }
    Transfer transfer = transfer(request);
    boolean continues =
        transfer.to() == request.transfer() && request.offset() < transfer.bytes().remaining();
    int offset = continues ? request.offset() : 0;
    int end = Math.min(transfer.bytes().remaining(), offset + ImageTransferPart.BYTES_MAX);
    return Optional.of(
        new ImageTransferPart(
            request.number(),
            transfer.from(),
            transfer.to(),
            transfer.bytes().remaining(),
            offset,
            transfer.bytes().slice(offset, end - offset)));
  }

  private Transfer transfer(ImageFetchRequest request) {
    Event oldest = events.peekFirst();
    if (oldest != null && oldest.version() <= request.version() + 1) {
      return eventsAfter(request.version());
    }
    WholeImage whole = wholeImage;
    // A broker whose transfer was replaced takes part in the newer one. If it replaced that one in
    // turn, two brokers could prevent each other from ever receiving a whole image.
    if (whole == null
        || (request.offset() == 0 && whole.version() != image.version())
        || whole.version() < request.transfer()) {
      whole = new WholeImage(image.version(), ImageTransfer.ofImage(image));
      wholeImage = whole;
    }
    return new Transfer(ImageTransferPart.WHOLE, whole.version(), whole.bytes());
  }

  /** The events that fit into one part; a larger event is a transfer of its own. */
  private Transfer eventsAfter(long version) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long to = version;
    for (Event event : events) {
      if (event.version() <= version) {
        continue;
      }
      if (to > version && bytes.size() + event.bytes().remaining() > ImageTransferPart.BYTES_MAX) {
        break;
      }
      bytes.writeBytes(event.bytes().array());
      to = event.version();
    }
    return new Transfer(version, to, ByteBuffer.wrap(bytes.toByteArray()));
  }
}
