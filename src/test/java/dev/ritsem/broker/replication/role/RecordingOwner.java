package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a log whose test calls the role directly. It flushes nothing, has no timers, and
 * records the role's requests.
 */
public final class RecordingOwner implements ReplicaRole.Owner {
  private final Queue<IsrProposal> proposals = new ArrayDeque<>();
  private final Queue<Runnable> truncations = new ArrayDeque<>();
  private boolean flushDue;
  private boolean replaced;
  private boolean viewChanged;
  private boolean watches;
  private boolean hasMemory = true;
  private boolean hasRoom = true;
  private final List<Long> wakeUps = new ArrayList<>();

  @Override
  public void flushSoon() {
    flushDue = true;
  }

  /** Whether a flush was requested since the last call. */
  boolean takeFlush() {
    boolean due = flushDue;
    flushDue = false;
    return due;
  }

  @Override
  public void viewChanged() {
    viewChanged = true;
  }

  /** Whether readers were woken since the last call. */
  boolean takeViewChange() {
    boolean changed = viewChanged;
    viewChanged = false;
    return changed;
  }

  @Override
  public void wakeAfter(long delayMs) {
    wakeUps.add(delayMs);
  }

  /** The delays of all requested wake-ups. */
  List<Long> wakeUps() {
    return wakeUps;
  }

  @Override
  public boolean mayRejoin(BrokerId follower, long brokerEpoch) {
    return true;
  }

  @Override
  public void propose(IsrProposal proposal) {
    proposals.add(proposal);
  }

  /** The oldest proposal that was not taken yet. */
  @Nullable IsrProposal takeProposal() {
    return proposals.poll();
  }

  @Override
  public void replaced() {
    replaced = true;
  }

  /** Whether a leader's role was to end. */
  boolean isReplaced() {
    return replaced;
  }

  @Override
  public void watchFollowers(boolean watch) {
    watches = watch;
  }

  boolean watchesFollowers() {
    return watches;
  }

  @Override
  public void truncate(Runnable truncation) {
    truncations.add(truncation);
  }

  /** The oldest truncation that was not taken yet. */
  @Nullable Runnable takeTruncation() {
    return truncations.poll();
  }

  @Override
  public void fail(String what, Throwable fault) {
    throw new IllegalStateException(what, fault);
  }

  @Override
  public boolean hasMemoryFor(FollowerFetchResponse.Records response) {
    return hasMemory;
  }

  void setHasMemory(boolean has) {
    hasMemory = has;
  }

  @Override
  public boolean takesCopies(int bytes) {
    return hasRoom;
  }

  void setHasRoom(boolean has) {
    hasRoom = has;
  }
}
