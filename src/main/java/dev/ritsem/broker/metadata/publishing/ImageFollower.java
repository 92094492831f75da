package dev.ritsem.broker.metadata.publishing;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.controller.ControllerMessage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The client side of image replication: fetches committed events from the controller, publishes the
 * resulting images on this node, and saves the newest one to disk.
 */
public final class ImageFollower {
  private final ActorRef<ImageFollowerActor.Command> actor;
  private final ImagePublisher images;

  private ImageFollower(ActorRef<ImageFollowerActor.Command> actor, ImagePublisher images) {
    this.actor = actor;
    this.images = images;
  }

  /**
   * The dependencies of a follower.
   *
   * @param controller wherever it runs
   * @param retryInterval the retry interval of requests without a response
   * @param savedVersion of the image in the file, which is not written again; 0 without one
   * @param images publishes every image received from the controller
   * @param file for saving the newest image
   * @param blocking for writing it
   */
  public record Parts(
      BrokerId self,
      ActorRef<ControllerMessage> controller,
      Duration retryInterval,
      long savedVersion,
      ImagePublisher images,
      ImageFile file,
      Executor blocking,
      Clock clock) {}

  public static ImageFollower start(ActorSystem<?> system, Parts parts) {
    return new ImageFollower(
        SupervisionTree.of(system).spawn(ImageFollowerActor.create(parts), "image-follower"),
        parts.images());
  }

  /**
   * Called when another node has reported a newer version; the fetch is repeated if that version
   * does not arrive soon.
   */
  public void newerVersionSeen(long version) {
    if (version > images.current().version()) {
      actor.tell(new ImageFollowerActor.NewerVersion(version));
    }
  }
}
