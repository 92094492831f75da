package dev.ritsem.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The newest of what happened, for people who look for the reason of a failure. */
public final class Trace {
  private static final int LINES_MAX = Integer.getInteger("ritsem.simulation.trace", 40);

  private static final double US_PER_MS = 1_000.0;

  private final Scheduler scheduler;
  private final Deque<String> lines = new ArrayDeque<>();
  private final List<String> faults = new ArrayList<>();

  public Trace(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  public void note(String line) {
    lines.addLast(stamped(line));
    if (lines.size() > LINES_MAX) {
      lines.removeFirst();
    }
  }

  /** Notes what was done to the system. All of these lines are kept, however old they are. */
  void fault(String line) {
    faults.add(stamped(line));
    note(line);
  }

  private String stamped(String line) {
    return scheduler.nowUs() / US_PER_MS + " ms " + line;
  }

  public String text() {
    List<String> all = new ArrayList<>(faults);
    all.removeAll(lines);
    all.addAll(lines);
    return String.join(System.lineSeparator(), all);
  }
}
