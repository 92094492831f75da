package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/**
 * A listener for the controller's commits, called in order and before the response is sent. It must
 * not block.
 */
public interface CommitListener {
  /** The controller has recovered with this committed image. */
  void recovered(ClusterImage image);

  /**
   * Events were committed.
   *
   * @param after the image after these events
   */
  void committed(List<MetadataEvent> events, ClusterImage after);

  /** A listener that publishes each image directly, for a node without other brokers. */
  static CommitListener publishingTo(ImagePublisher publisher) {
    return new CommitListener() {
      @Override
      public void recovered(ClusterImage image) {
        publisher.publish(image);
      }

      @Override
      public void committed(List<MetadataEvent> events, ClusterImage after) {
        publisher.publish(after);
      }
    };
  }
}
