package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import java.util.List;

/**
 * What a new controller has to know to continue balancing. The plan itself is made anew.
 *
 * @param paused whether an operator has stopped the balancer
 * @param requested whether an operator wants all nodes evened out once
 * @param settled brokers that have got their share once; others are new
 * @param leaving brokers that are to be emptied
 * @param moving the partitions that the balancer moves; those moved by others are not in it
 */
public record BalanceImage(
    boolean paused,
    boolean requested,
    List<BrokerId> settled,
    List<BrokerId> leaving,
    List<PartitionRef> moving) {
  private static final BalanceImage FIRST =
      new BalanceImage(false, false, List.of(), List.of(), List.of());

  /** The balancer's state in an image. */
  public static final ImagePart<BalanceImage> PART =
      ImagePart.ofList(
          "balance",
          FIRST,
          BalanceImage.class,
          List::of,
          all -> all.get(0),
          List.of(new EventFormat<>("balance-changed-1", BalanceChanged.class)));

  public BalanceImage {
    settled = List.copyOf(settled);
    leaving = List.copyOf(leaving);
    moving = List.copyOf(moving);
  }

  public static BalanceImage of(ClusterImage image) {
    return image.get(PART);
  }
}
