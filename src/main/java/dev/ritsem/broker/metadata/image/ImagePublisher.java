package dev.ritsem.broker.metadata.image;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The publisher of the newest committed {@link ClusterImage} on this node. Reading needs no lock.
 * Subscribers are called one at a time, in version order, on the publishing thread, so they must
 * not block. Exceptions of a subscriber are logged and do not affect the others.
 *
 * <p>Thread-safe. A node has one publisher.
 */
public final class ImagePublisher {
  private static final Logger log = LoggerFactory.getLogger(ImagePublisher.class);

  private final List<Consumer<ClusterImage>> subscribers = new CopyOnWriteArrayList<>();
  private final Object delivering = new Object();

  /** Written while holding {@link #delivering}; its version never decreases. */
  private volatile ClusterImage current = ClusterImage.EMPTY;

  /** A subscription. After cancellation one last image may still arrive. */
  public interface Subscription {
    void cancel();
  }

  /** The newest image; {@link ClusterImage#EMPTY} before the controller's first response. */
  public ClusterImage current() {
    return current;
  }

  /**
   * Calls the subscriber with the current image, if there is one, before this method returns, and
   * with later ones. Versions may be skipped but never repeated or reordered.
   */
  public Subscription subscribe(Consumer<ClusterImage> subscriber) {
    synchronized (delivering) {
      subscribers.add(subscriber);
      if (current.version() > 0) {
        deliver(subscriber, current);
      }
    }
    return () -> subscribers.remove(subscriber);
  }

  /** Publishes a committed image if it is newer than the current one. */
  public void publish(ClusterImage image) {
    synchronized (delivering) {
      if (image.version() <= current.version()) {
        return;
      }
      current = image;
      subscribers.forEach(subscriber -> deliver(subscriber, image));
    }
  }

  // A failure in another component must not stop the controller.
  private static void deliver(Consumer<ClusterImage> subscriber, ClusterImage image) {
    try {
      subscriber.accept(image);
    } catch (RuntimeException e) {
      log.error("Metadata image version {}: a subscriber failed", image.version(), e);
    }
  }
}
