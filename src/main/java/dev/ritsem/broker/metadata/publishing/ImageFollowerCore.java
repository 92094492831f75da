package dev.ritsem.broker.metadata.publishing;

import dev.ritsem.broker.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The core of {@link ImageFollower}: assembles a broker's image from the parts that the controller
 * sends. A fetch may be repeated, and the first response to any of the repetitions counts: a slow
 * controller would never respond to the newest one in time. After an invalid transfer the whole
 * image is fetched.
 *
 * <p>The image's version never decreases.
 */
final class ImageFollowerCore {
  /** The maximum size of a transfer; larger ones are invalid. */
  private static final int TOTAL_MAX = 256 * 1024 * 1024;

  private ClusterImage image;
  private long number;

  /** The fetches up to this number have had their response; all later ones ask for the same. */
  private long answeredNumber;

  /** Whether to fetch a whole image, because the last transfer was invalid. */
  private boolean wholeNeeded;

  private @Nullable PartialTransfer partial;

  /** A partly received transfer; the buffer's position is the next offset. */
  private record PartialTransfer(long from, long to, ByteBuffer bytes) {
    int received() {
      return bytes.position();
    }
  }

  /** The next fetch, with the fields of {@link ImageFetchRequest}. */
  record Fetch(long number, long version, long transfer, int offset) {}

  /**
   * @param base the initial image; {@link ClusterImage#EMPTY} for none
   */
  ImageFollowerCore(ClusterImage base) {
    this.image = base;
  }

  ClusterImage image() {
    return image;
  }

  /** Creates the next fetch, or repeats the pending one. */
  Fetch fetch() {
    number++;
    long version = wholeNeeded ? 0 : image.version();
    return partial == null
        ? new Fetch(number, version, 0, 0)
        : new Fetch(number, version, partial.to(), partial.received());
  }

  /** Whether this is the first response to the pending fetch. */
  boolean isExpected(ImageTransferPart part) {
    return part.number() > answeredNumber && part.number() <= number;
  }

  /**
   * Adds a received part.
   *
   * @return the next image, if the part completed one
   * @throws IOException if the transfer is invalid; the next {@link #fetch} then fetches a whole
   *     image
   */
  Optional<ClusterImage> take(ImageTransferPart part) throws IOException {
    if (!isExpected(part)) {
      return Optional.empty();
    }
    answeredNumber = number;
    PartialTransfer now = append(part);
    if (now.bytes().hasRemaining()) {
      partial = now;
      return Optional.empty();
    }
    partial = null;
    ClusterImage next = decode(now);
    wholeNeeded = false;
    if (next.version() <= image.version()) {
      return Optional.empty();
    }
    image = next;
    return Optional.of(next);
  }

  private PartialTransfer append(ImageTransferPart part) throws IOException {
    PartialTransfer before = partial;
    boolean continues =
        before != null
            && part.offset() == before.received()
            && part.to() == before.to()
            && part.from() == before.from()
            && part.total() == before.bytes().capacity();
    if (!continues && part.offset() != 0) {
      throw unusable(
          "a part at offset %s does not continue a transfer".formatted(part.offset()), null);
    }
    int length = part.bytes().remaining();
    if (length == 0 || part.total() > TOTAL_MAX || (long) part.offset() + length > part.total()) {
      throw unusable(
          "a part of %s bytes at offset %s exceeds a transfer of %s bytes"
              .formatted(length, part.offset(), part.total()),
          null);
    }
    PartialTransfer now =
        continues && before != null
            ? before
            : new PartialTransfer(part.from(), part.to(), ByteBuffer.allocate(part.total()));
    now.bytes().put(part.bytes().duplicate());
    return now;
  }

  private ClusterImage decode(PartialTransfer transfer) throws IOException {
    ClusterImage next;
    try {
      if (transfer.from() == ImageTransferPart.WHOLE) {
        next = ImageTransfer.readImage(transfer.bytes().array());
      } else if (transfer.from() == image.version()) {
        next = image.applyAll(ImageTransfer.readEvents(transfer.bytes().array()));
      } else {
        throw new IOException(
            "cannot apply the events after version %s to an image of version %s"
                .formatted(transfer.from(), image.version()));
      }
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      throw unusable(String.valueOf(e.getMessage()), e);
    }
    if (next.version() != transfer.to()) {
      throw unusable(
          "a transfer of version %s produced version %s".formatted(transfer.to(), next.version()),
          null);
    }
    return next;
  }

  private IOException unusable(String fault, @Nullable Exception cause) {
    partial = null;
    wholeNeeded = true;
    return new IOException(
        "Metadata received from the controller is invalid; fetching the whole image: " + fault,
        cause);
  }
}
