package dev.ritsem.broker.server;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.ConnectionMemory;
import dev.ritsem.wire.transport.FrameSender;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of one connection, in the order of their responses. Their frames and
 * objects, and responses that wait for earlier ones, count as memory of the node. Used on the
 * connection's event loop.
 */
final class PendingRequests {
  private final ArrayDeque<PendingRequest> oldestFirst = new ArrayDeque<>();
  private final ConnectionMemory memory;
  private final LongPredicate fits;
  private final RequestMetrics.Recorders metrics;
  private final Clock clock;
  private final SharedBudget<String> budget;

  /** What was reserved for the request that is being decoded. */
  private long decodedBytes;

  /** The connection and the objects of its requests after it has closed; null before. */
  private SharedBudget<String>.@Nullable Claim orphans;

  private long frameBytes;
  private boolean sending;

  PendingRequests(ServerParts parts, ConnectionMemory memory, EventLoop loop) {
    this.memory = memory;
    this.fits = memory::encoding;
    this.budget = parts.known();
    this.metrics = parts.requests().recordersOf(loop);
    this.clock = parts.clock();
  }

  /** Reserves memory for objects that the decoder is about to make; false if there is none. */
  boolean reserve(long bytes) {
    decodedBytes += bytes;
    return memory.objects(bytes);
  }

  /**
   * @param receivedNanos when its last byte was read
   */
  void add(PendingRequest request, long receivedNanos) {
    request.measure(metrics.of(request.api()), receivedNanos);
    oldestFirst.addLast(request);
    frameBytes += request.frameBytes();
    memory.reserve(request.frameBytes());
    request.holds(decodedBytes);
    decodedBytes = 0;
  }

  /** A request holds more objects, unless it is answered already. */
  void hold(PendingRequest request, long bytes) {
    if (!request.isReady()) {
      request.holds(bytes);
      countObjects(bytes);
    }
  }

  private void countObjects(long more) {
    if (orphans == null) {
      var _ = memory.objects(more);
    } else {
      orphans.add(more);
    }
  }

  /**
   * The connection is closed. Requests that wait in a queue, such as the controller's, still count
   * against their client, which could otherwise leave any number of them behind. If another node
   * has sent more bytes for one user than for anyone else, all count against that user, also with
   * their frames: these would stop the connections of all nodes.
   *
   * @param connectionBytes count until the last of them ends, because each keeps the connection
   */
  void outliveConnection(String account, long connectionBytes) {
    if (!oldestFirst.isEmpty()) {
      long objectBytes = oldestFirst.stream().mapToLong(PendingRequest::objectBytes).sum();
      String payer = heaviestPayer();
      boolean isPassedOn =
          !payer.isEmpty() && !payer.equals(account) && !payer.equals(MemoryBudget.NODE);
      orphans = budget.pinLeftover(isPassedOn ? payer : account, connectionBytes + objectBytes);
      if (isPassedOn) {
        memory.moveRequestsTo(orphans);
      }
    }
  }

  private String heaviestPayer() {
    Map<String, Long> bytes = new LinkedHashMap<>();
    for (PendingRequest request : oldestFirst) {
      bytes.merge(request.payer(), request.frameBytes() + request.objectBytes(), Long::sum);
    }
    return Collections.max(bytes.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  /**
   * A handler has returned from the newest request. If the response has not left, it waits for
   * something, or for earlier ones.
   */
  void handled(PendingRequest request) {
    if (oldestFirst.peekLast() == request) {
      request.waitBegins(clock.nanoTime());
    }
  }

  /** A response is there. It takes memory if it has to wait for earlier ones. */
  void answered(PendingRequest request) {
    if (oldestFirst.peekFirst() != request) {
      long bytes = request.waitForEarlier(fits);
      var _ = memory.encoding(0);
      memory.waiting(bytes);
      memory.fileSlices(request.waitingFileSlices());
    }
  }

  /** Encodes a response, which is charged meanwhile. Returns its size. */
  long write(PendingRequest request, ApiMessage response, FrameSender sender) {
    try {
      return request.write(response, sender, fits);
    } finally {
      var _ = memory.encoding(0);
    }
  }

  boolean isEmpty() {
    return oldestFirst.isEmpty();
  }

  boolean areBelow(int requests, long bytes) {
    return oldestFirst.size() < requests && frameBytes < bytes;
  }

  PendingRequest newest() {
    return oldestFirst.getLast();
  }

  /**
   * Sends the responses whose turn it is. Returns false if that is being done already, because a
   * handler has responded while an earlier response is written.
   *
   * @param mayLeave asked before each response
   */
  boolean sendReady(Predicate<PendingRequest> mayLeave, Consumer<PendingRequest> sender) {
    if (sending) {
      return false;
    }
    sending = true;
    try {
      PendingRequest oldest = oldestFirst.peekFirst();
      while (oldest != null && oldest.isReady() && mayLeave.test(oldest)) {
        oldestFirst.removeFirst();
        releaseAllButObjects(oldest);
        oldest.leaves(clock.nanoTime());
        sender.accept(oldest);
        // Only now, because the response may share them. They are not among the orphans.
        var _ = memory.objects(-oldest.objectBytes());
        oldest = oldestFirst.peekFirst();
      }
    } finally {
      sending = false;
    }
    return true;
  }

  /** The connection is closed, so this response will not be sent. */
  void discard(PendingRequest request) {
    if (oldestFirst.remove(request)) {
      release(request);
    }
    if (orphans != null && oldestFirst.isEmpty()) {
      orphans.release();
    }
    request.discard();
  }

  /** The connection is closed, so the responses that are ready will not be sent. */
  void discardReady() {
    for (Iterator<PendingRequest> all = oldestFirst.iterator(); all.hasNext(); ) {
      PendingRequest request = all.next();
      if (request.isReady()) {
        all.remove();
        release(request);
        request.discard();
      }
    }
  }

  private void release(PendingRequest request) {
    releaseAllButObjects(request);
    countObjects(-request.objectBytes());
  }

  private void releaseAllButObjects(PendingRequest request) {
    request.waitEnds();
    frameBytes -= request.frameBytes();
    memory.release(request.frameBytes());
    memory.waiting(-request.waitingBytes());
    memory.fileSlices(-request.waitingFileSlices());
  }
}
