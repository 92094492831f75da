package dev.ritsem.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * The network between machines and clients. A {@link #send message} can be delayed, duplicated,
 * reordered or lost. A {@link Stream} is ordered and reliable until it breaks, like a TCP
 * connection. Each direction of each link can be cut.
 */
final class SimulatedNetwork {
  /** A broken stream is noticed within this time at the latest: by pings, if by nothing else. */
  static final int SILENCE_MAX_MS = 2_000;

  private static final int RESET_MS = 20;
  private static final int ONE_IN_SLOW = 40;
  private static final long LEAST_US = 50;
  private static final int QUICK_US = 1_500;
  private static final int SLOW_US = 150_000;

  private final Scheduler scheduler;
  private final Random random;

  /** How many cuts of a direction are in force. */
  private final Map<Direction, Integer> cut = new HashMap<>();

  private final Set<Integer> deaf = new HashSet<>();
  private final List<Stream> streams = new ArrayList<>();

  /** Counts a machine's power losses; messages in flight from before are dropped. */
  private final Map<Integer, Integer> powerLosses = new HashMap<>();

  private int lostPerThousand;
  private int doubledPerThousand;

  SimulatedNetwork(Scheduler scheduler, Random random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  /** How reliable single messages are from now on. */
  void reliability(int lostPerMille, int doubledPerMille) {
    lostPerThousand = lostPerMille;
    doubledPerThousand = doubledPerMille;
  }

  void cut(int from, int to) {
    cut.merge(new Direction(from, to), 1, Integer::sum);
  }

  void repair(int from, int to) {
    cut.computeIfPresent(new Direction(from, to), (direction, cuts) -> cuts > 1 ? cuts - 1 : null);
  }

  void repairAll() {
    cut.clear();
    deaf.clear();
  }

  /** Whether a broker's listener takes connections. Akka's messages use another one. */
  void setListening(int broker, boolean isListening) {
    if (isListening) {
      deaf.remove(broker);
    } else {
      deaf.add(broker);
    }
  }

  boolean isListening(int broker) {
    return !deaf.contains(broker);
  }

  boolean isCut(int from, int to) {
    return cut.containsKey(new Direction(from, to));
  }

  /** A single message. */
  void send(int from, int to, Runnable delivery) {
    int copies = random.nextInt(1_000) < doubledPerThousand ? 2 : 1;
    int sentAfter = powerLosses.getOrDefault(from, 0);
    for (int copy = 0; copy < copies; copy++) {
      if (random.nextInt(1_000) < lostPerThousand || isCut(from, to)) {
        continue;
      }
      scheduler.afterUs(
          delayUs(),
          () -> {
            if (!isCut(from, to) && sentAfter == powerLosses.getOrDefault(from, 0)) {
              delivery.run();
            }
          });
    }
  }

  /**
   * A connection. Each side is notified once that it is broken, unless it closed the connection
   * itself.
   */
  Stream open(int from, int to, Runnable brokenAtFrom, Runnable brokenAtTo) {
    Stream stream = new Stream(from, to, brokenAtFrom, brokenAtTo);
    streams.add(stream);
    return stream;
  }

  /** The process has ended: the kernel resets its connections. */
  void processDied(int machine) {
    streamsOf(machine).forEach(stream -> stream.breakWithin(RESET_MS));
  }

  /** The machine has lost power, and its messages in flight are lost. */
  void powerLost(int machine) {
    powerLosses.merge(machine, 1, Integer::sum);
    streamsOf(machine).forEach(stream -> stream.breakWithin(SILENCE_MAX_MS));
  }

  /** The process stands still for so long that its peers give its connections up. */
  void fellSilent(int machine) {
    streamsOf(machine).forEach(stream -> stream.breakWithin(RESET_MS));
  }

  private List<Stream> streamsOf(int machine) {
    return streams.stream()
        .filter(stream -> stream.from == machine || stream.to == machine)
        .toList();
  }

  private long delayUs() {
    int most = random.nextInt(ONE_IN_SLOW) == 0 ? SLOW_US : QUICK_US;
    return LEAST_US + random.nextInt(most);
  }

  private record Direction(int from, int to) {}

  /** A connection between two addresses. */
  final class Stream {
    private final int from;
    private final int to;
    private final Runnable brokenAtFrom;
    private final Runnable brokenAtTo;
    private long arrivesThereUs;
    private long arrivesBackUs;
    private boolean broken;

    private Stream(int from, int to, Runnable brokenAtFrom, Runnable brokenAtTo) {
      this.from = from;
      this.to = to;
      this.brokenAtFrom = brokenAtFrom;
      this.brokenAtTo = brokenAtTo;
    }

    /** From the one who opened it. */
    void sendThere(Runnable delivery) {
      arrivesThereUs = Math.max(arrivesThereUs + 1, scheduler.nowUs() + delayUs());
      carry(from, to, arrivesThereUs, delivery);
    }

    /** To the one who opened it. */
    void sendBack(Runnable delivery) {
      arrivesBackUs = Math.max(arrivesBackUs + 1, scheduler.nowUs() + delayUs());
      carry(to, from, arrivesBackUs, delivery);
    }

    private void carry(int sender, int receiver, long atUs, Runnable delivery) {
      scheduler.afterUs(
          atUs - scheduler.nowUs(),
          () -> {
            if (broken) {
              return;
            }
            if (isCut(sender, receiver) || !isListening(to)) {
              breakWithin(SILENCE_MAX_MS);
            } else {
              delivery.run();
            }
          });
    }

    /** Closes without a notification of the caller; the other side notices later. */
    void close() {
      if (!broken) {
        broken = true;
        streams.remove(this);
        scheduler.afterMs(random.nextInt(RESET_MS), brokenAtTo);
      }
    }

    /** The same by the end that was connected to. */
    void closeThere() {
      if (!broken) {
        broken = true;
        streams.remove(this);
        scheduler.afterMs(random.nextInt(RESET_MS), brokenAtFrom);
      }
    }

    /** Nothing arrives any more; the ends find out by and by. */
    private void breakWithin(int ms) {
      if (!broken) {
        broken = true;
        streams.remove(this);
        scheduler.afterMs(random.nextInt(ms), brokenAtFrom);
        scheduler.afterMs(random.nextInt(ms), brokenAtTo);
      }
    }
  }
}
