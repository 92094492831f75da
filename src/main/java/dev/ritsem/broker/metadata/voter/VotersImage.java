package dev.ritsem.broker.metadata.voter;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.quorum.Voter;
import java.util.Collection;
import java.util.List;

/**
 * The voters with their addresses.
 *
 * @param voters empty until they are changed for the first time: then those in the nodes' settings
 *     are meant
 */
public record VotersImage(List<Voter> voters) {
  private static final VotersImage AS_IN_SETTINGS = new VotersImage(List.of());

  /** The voters in an image. */
  public static final ImagePart<VotersImage> PART =
      ImagePart.ofList(
          "voters",
          AS_IN_SETTINGS,
          Voter.class,
          VotersImage::voters,
          VotersImage::of,
          List.of(new EventFormat<>("voters-changed-1", VotersChanged.class)));

  public VotersImage {
    voters = List.copyOf(voters);
  }

  private static VotersImage of(Collection<Voter> voters) {
    return new VotersImage(List.copyOf(voters));
  }

  /**
   * The voters in an image.
   *
   * @param configured those in this node's settings
   */
  public static List<Voter> in(ClusterImage image, List<Voter> configured) {
    List<Voter> changed = image.get(PART).voters();
    return changed.isEmpty() ? configured : changed;
  }

  /** Their ids, as {@link #in}. */
  public static List<BrokerId> idsIn(ClusterImage image, List<BrokerId> configured) {
    List<Voter> changed = image.get(PART).voters();
    return changed.isEmpty() ? configured : changed.stream().map(Voter::id).toList();
  }
}
