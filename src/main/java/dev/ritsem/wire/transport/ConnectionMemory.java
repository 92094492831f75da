package dev.ritsem.wire.transport;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.transport.RequestMemory.Paused;
import dev.ritsem.wire.transport.RequestMemory.Share;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one connection. What it takes itself, its backlog, the objects of its pending
 * requests, responses that the client does not read, and those that wait for earlier ones are a
 * claim of a {@link SharedBudget}: without room the connection is closed. Requests are in the
 * owner's share of the {@link RequestMemory}: without room the connection has to wait. Those of a
 * client that has yet to authenticate belong to the claim instead, so that it neither waits for
 * other clients nor delays them.
 *
 * <p>Used on the connection's event loop only.
 */
public final class ConnectionMemory {
  /** The reason for closing a connection that {@link #crowdsOutOthers}. */
  public static final String CROWDS_OUT_OTHERS =
      "this client's requests would use nearly all of queued.max.request.bytes";

  private static final RequestMemory UNLIMITED = new RequestMemory(Long.MAX_VALUE);

  /** The claim covers objects in steps, so that ordinary requests do not take the budget's lock. */
  private static final int OBJECT_STEP_BYTES = 8_192;

  private static final int OBJECT_SLACK_BYTES = 4 * OBJECT_STEP_BYTES;

  /** What a connection may take at once beyond its share without a charge to the claim. */
  private static final int FREE_EXCESS_BYTES = 2 << 20;

  /** Without a claim the connection is one that this node has made. */
  private SharedBudget<String>.@Nullable Claim claim;

  /** Null unless the connection is that of a known client. */
  private HeldFiles.@Nullable Holder files;

  /** Holds the complete requests instead of the share; null as long as they are in that. */
  private SharedBudget<String>.@Nullable Claim moved;

  /** Null unless the connection may be closed for the fair shares of others. */
  private RequestGrants.@Nullable Holder holder;

  private final RequestMemory requests;

  /** Null until the client is known. */
  private @Nullable Share share;

  /** Whether the client has yet to authenticate. */
  private boolean anonymous = true;

  /** Whether the connection waits while there is no memory. */
  private boolean waits = true;

  private long requestBytes;

  /** The part of them that belongs to an incomplete frame. */
  private long incompleteBytes;

  /** The part of them that is in the claim too, because a huge request has exceeded the share. */
  private long excessBytes;

  private long unreadBytes;
  private long waitingBytes;
  private long objectBytes;
  private long claimedObjectBytes;
  private long encodingBytes;
  private long backlogBytes;
  private boolean ended;

  public ConnectionMemory(RequestMemory requests) {
    this.requests = requests;
  }

  /** For connections that this node has made. */
  static ConnectionMemory unlimited() {
    ConnectionMemory memory = new ConnectionMemory(UNLIMITED);
    memory.neverWait();
    return memory;
  }

  /**
   * The client has to authenticate.
   *
   * @param held is released when the connection has ended, or belongs to another owner
   */
  public void ofUnauthenticated(SharedBudget<String>.Claim held) {
    replaceClaim(held);
    held.add(requestBytes);
  }

  /**
   * The client is known. Called once.
   *
   * @param held as above
   */
  public void ofKnown(Object owner, SharedBudget<String>.Claim held) {
    anonymous = false;
    replaceClaim(held);
    if (!ended) {
      share = requests.join(owner);
      share.countIncomplete(incompleteBytes);
      share.reserve(requestBytes);
      requests.countUnauthenticated(-requestBytes);
    }
  }

  /**
   * The known client may lose the connection if it exceeds its fair share while others starve.
   *
   * @param evict gets the reason, on any thread
   */
  public void evictIfUnfair(Consumer<String> evict) {
    if (!ended && share != null) {
      holder = share.holder(evict);
      holder.holds(requestBytes);
    }
  }

  private void neverEvict() {
    if (holder != null) {
      holder.remove();
      holder = null;
    }
  }

  /**
   * Counts the files that responses keep open from now on.
   *
   * @param counted is released when the connection has ended
   */
  public void countFilesIn(HeldFiles.Holder counted) {
    if (!ended) {
      files = counted;
    }
  }

  /** Responses hold more slices of files, or fewer if it is negative. */
  public void fileSlices(long more) {
    if (files != null && more != 0) {
      files.add(more);
    }
  }

  private void releaseFiles() {
    if (files != null) {
      files.release();
      files = null;
    }
  }

  private void replaceClaim(SharedBudget<String>.Claim held) {
    if (claim != null) {
      claim.release();
    }
    claim = held;
    held.add(unreadBytes + waitingBytes + claimedObjectBytes);
    if (ended) {
      held.release();
    }
  }

  /** Whether the client has yet to authenticate. */
  public boolean isUnauthenticated() {
    return anonymous;
  }

  /** The connection reads on even if there is no memory, and is not closed for its files. */
  void neverWait() {
    waits = false;
    neverEvict();
    releaseFiles();
  }

  /** The connection is closed, and its complete requests leave the owner's share for a claim. */
  public void moveRequestsTo(SharedBudget<String>.Claim other) {
    long complete = requestBytes - incompleteBytes;
    other.add(complete);
    releaseInShare(complete);
    moved = other;
  }

  public void reserve(long more) {
    if (moved == null) {
      reserveInShare(more);
    } else {
      moved.add(more);
    }
  }

  public void release(long less) {
    if (moved == null) {
      releaseInShare(less);
    } else {
      moved.add(-less);
    }
  }

  private void reserveInShare(long more) {
    changeRequests(more);
    if (more > FREE_EXCESS_BYTES && isShort()) {
      changeExcess(more);
    }
  }

  private void releaseInShare(long less) {
    changeRequests(-less);
    changeExcess(-Math.min(less, excessBytes));
  }

  private void changeExcess(long more) {
    if (claim != null && more != 0) {
      excessBytes += more;
      claim.add(more);
    }
  }

  void reserveIncomplete(long more) {
    changeIncomplete(more);
    reserveInShare(more);
  }

  /** The frame is complete, or given up. */
  void releaseIncomplete() {
    long less = incompleteBytes;
    changeIncomplete(-less);
    releaseInShare(less);
  }

  private void changeIncomplete(long more) {
    incompleteBytes += more;
    if (share != null) {
      share.countIncomplete(more);
    }
  }

  private void changeRequests(long more) {
    requestBytes += more;
    if (holder != null) {
      holder.holds(requestBytes);
    }
    if (share == null) {
      requests.countUnauthenticated(more);
    } else if (more > 0) {
      share.reserve(more);
    } else {
      share.release(-more);
    }
    if (claim != null && anonymous) {
      claim.add(more);
    }
  }

  /** How much of the responses waits for the client to read it. */
  void unread(long bytes) {
    if (claim != null && bytes != unreadBytes) {
      claim.add(bytes - unreadBytes);
      unreadBytes = bytes;
    }
  }

  /** Responses that wait for earlier ones take more, or less if it is negative. */
  public void waiting(long more) {
    waitingBytes += more;
    if (claim != null && more != 0) {
      claim.add(more);
    }
  }

  /**
   * The objects of requests take more, or less if it is negative.
   *
   * @return false if the connection has lost its memory, and is about to be closed
   */
  public boolean objects(long more) {
    objectBytes += more;
    if (claim == null) {
      return true;
    }
    long needed = objectBytes / OBJECT_STEP_BYTES * OBJECT_STEP_BYTES;
    if (needed > claimedObjectBytes || needed < claimedObjectBytes - OBJECT_SLACK_BYTES) {
      claim.add(needed - claimedObjectBytes);
      claimedObjectBytes = needed;
    }
    return !claim.isLost();
  }

  /** Like {@link #objects}, but what is given back leaves the claim at once. */
  public void lastingObjects(long more) {
    var _ = objects(more);
    long slack = claimedObjectBytes - objectBytes / OBJECT_STEP_BYTES * OBJECT_STEP_BYTES;
    if (claim != null && slack > 0) {
      claim.add(-slack);
      claimedObjectBytes -= slack;
    }
  }

  /**
   * A response that is being measured or encoded takes so much by now; 0 when that is done.
   *
   * @return as {@link #objects}
   */
  public boolean encoding(long bytes) {
    long more = bytes - encodingBytes;
    encodingBytes = bytes;
    return more == 0 || objects(more);
  }

  /** The buffer of bytes that were read, and wait until frames are welcome, takes so much. */
  void backlog(long bytes) {
    long more = bytes - backlogBytes;
    backlogBytes = bytes;
    var _ = objects(more);
  }

  /** Whether a frame should get no more memory than it needs at once. */
  boolean isShort() {
    return waits && share != null && !share.hasRoom();
  }

  /** Whether the owner's requests, with so many more bytes, would leave too little for others. */
  public boolean crowdsOutOthers(long more) {
    return waits && share != null && share.crowdsOutOthers(more);
  }

  /** Whether so many more bytes may be reserved for what was read, without {@link #mayRead}. */
  boolean hasSlack(long more) {
    return !waits || requests.hasSlack(more);
  }

  boolean mayRead(Paused connection, boolean midFrame, long more) {
    return !waits || share == null || share.mayRead(connection, midFrame, more);
  }

  void forget(Paused connection) {
    if (share != null) {
      share.forget(connection);
    }
  }

  void frameEnded(Paused connection) {
    if (share != null) {
      share.frameEnded(connection);
    }
  }

  /** The connection is closed. Requests that are still pending release their bytes later. */
  void end() {
    if (!ended) {
      ended = true;
      neverEvict();
      releaseFiles();
      if (share != null) {
        share.leave();
      }
      if (claim != null) {
        claim.release();
      }
    }
  }
}
