package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.placement.Placement;
import org.jspecify.annotations.Nullable;

/**
 * A broker in a balance plan.
 *
 * @param rack brokers without one count as one rack
 * @param freeBytes that replicas may still use on its disks; negative if not known
 */
public record BalancedBroker(
    BrokerId id, @Nullable String rack, Standing standing, long freeBytes) {
  Placement.Broker placed() {
    return new Placement.Broker(id.value(), rack, standing.takes(), standing.takes(), freeBytes);
  }

  /** The part of a broker in a plan. */
  public enum Standing {
    /** Gives and takes replicas. */
    OPEN("", ""),
    /** Is new and has not got its share. */
    JOINING("", ""),
    /** Keeps what it has. */
    CORDONED("is cordoned", "clear cordoned.log.dirs on the node"),
    /** Keeps what it has; a slow node has little traffic and would attract more. */
    SLOW("is responding slowly", "see 'ritsem health' for the node"),
    /** May return soon. */
    DOWN("is down", "start the node; otherwise its replicas will be reassigned to other nodes"),
    /** Gives everything away. */
    LEAVING("", ""),
    /** Down for so long that others replace it. */
    LOST("", "");

    private final String text;
    private final String remedy;

    Standing(String text, String remedy) {
      this.text = text;
      this.remedy = remedy;
    }

    boolean takes() {
      return this == OPEN || this == JOINING;
    }

    boolean isEmptied() {
      return this == LEAVING || this == LOST;
    }

    /** Why it gets nothing, as the end of a sentence about the node; empty if it does. */
    String text() {
      return text;
    }

    String remedy() {
      return remedy;
    }
  }
}
