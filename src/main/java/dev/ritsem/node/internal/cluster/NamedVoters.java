package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.concurrent.CoalescedTask;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.voter.VotersImage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the journal when other voters are named, and keeps them in a file for the next start of the
 * node.
 */
final class NamedVoters implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  private final Consumer<List<Voter>> journal;
  private final KnownVoters file;
  private final CoalescedTask writing;
  private final ImagePublisher.Subscription subscription;

  /** Written by the thread that publishes images. */
  private volatile List<Voter> newest = List.of();

  /**
   * The voters in the file, if they were written since the start. Only {@link #writing} uses it.
   */
  private List<Voter> written = List.of();

  /**
   * @param journal called on any thread, in the order of the changes; must not block
   */
  NamedVoters(
      ImagePublisher images, Consumer<List<Voter>> journal, KnownVoters file, Executor blockingIo) {
    this.journal = journal;
    this.file = file;
    this.writing = new CoalescedTask(blockingIo, this::write);
    this.subscription = images.subscribe(this::onImage);
  }

  private void onImage(ClusterImage image) {
    List<Voter> named = image.get(VotersImage.PART).voters();
    if (!named.equals(newest)) {
      newest = named;
      journal.accept(named);
      writing.request();
    }
  }

  /** Images are published meanwhile, however slow the disk is. */
  private void write() {
    List<Voter> next = newest;
    if (next.equals(written)) {
      return;
    }
    try {
      file.write(next.stream().map(ClusterSettings.VoterAddress::of).toList());
      written = next;
    } catch (IOException e) {
      logger.warn(
          "Failed to save the voters {}; the next start of this node will use the configured"
              + " addresses: {}",
          next,
          FileFaults.explain(e));
    }
  }

  @Override
  public void close() {
    subscription.cancel();
  }
}
