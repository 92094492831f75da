package dev.ritsem.broker.metadata.image;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Waits for this node's image to reach a version. Thread-safe. Stages complete on the publishing
 * thread, so their callbacks must not block.
 */
public final class ImageArrivals {
  private final ImagePublisher images;
  private final PriorityQueue<Waiting> waiting = new PriorityQueue<>();

  private record Waiting(long version, CompletableFuture<ClusterImage> stage)
      implements Comparable<Waiting> {
    @Override
    public int compareTo(Waiting other) {
      return Long.compare(version, other.version);
    }
  }

  public ImageArrivals(ImagePublisher images) {
    this.images = images;
    images.subscribe(this::arrived);
  }

  /** Completes with an image of this version or a later one. */
  public CompletionStage<ClusterImage> reached(long version) {
    CompletableFuture<ClusterImage> stage = new CompletableFuture<>();
    synchronized (waiting) {
      waiting.removeIf(entry -> entry.stage().isDone());
      waiting.add(new Waiting(version, stage));
    }
    // The version may already have been reached.
    arrived(images.current());
    return stage;
  }

  private void arrived(ClusterImage image) {
    List<Waiting> done = new ArrayList<>();
    synchronized (waiting) {
      for (Waiting next = waiting.peek();
          next != null && next.version() <= image.version();
          next = waiting.peek()) {
        done.add(waiting.remove());
      }
    }
    done.forEach(entry -> entry.stage().complete(image));
  }
}
