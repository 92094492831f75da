package dev.ritsem.broker.http;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Bounds the bytes of the bodies that are being processed for each user. What a handler makes of a
 * body can be many times as large, and stays until the handler ends, even if the client has left.
 * So this does not depend on any handler's estimate. A user's other requests wait, in order. On the
 * server's event loop.
 */
final class BodyTurns {
  private static final int SMALL_BYTES_MAX = 16 * 1024;

  private final long bytesMax;

  /** Without users who have no request. */
  private final Map<String, User> users = new HashMap<>();

  private static final class User {
    private final Set<Turn> waiting = new LinkedHashSet<>();
    private long runningBytes;
  }

  /** The place of one request. */
  final class Turn {
    private final String owner;
    private final User user;
    private final long bytes;
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private boolean isRunning;

    private Turn(String owner, long bytes) {
      this.owner = owner;
      this.user = users.computeIfAbsent(owner, first -> new User());
      this.bytes = bytes;
    }

    CompletionStage<Void> begun() {
      return begun;
    }

    /** Leaves the queue. Has no effect once the handler runs. */
    void abandon(HttpException why) {
      if (user.waiting.remove(this)) {
        begun.completeExceptionally(why);
        proceed(owner, user);
      }
    }

    /** The handler has ended, if it has run. */
    void end() {
      if (isRunning) {
        isRunning = false;
        user.runningBytes -= bytes;
        proceed(owner, user);
      }
    }
  }

  /**
   * @param bytesMax for each user; a larger body is processed alone
   */
  BodyTurns(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  Turn enter(String user, int bodyBytes) {
    // Commits and the like do not wait behind a large write to a partition without a leader.
    String owner = (bodyBytes <= SMALL_BYTES_MAX ? "small " : "large ") + user;
    Turn turn = new Turn(owner, Math.max(1, bodyBytes));
    turn.user.waiting.add(turn);
    proceed(owner, turn.user);
    return turn;
  }

  private void proceed(String owner, User user) {
    while (!user.waiting.isEmpty()) {
      Iterator<Turn> oldestFirst = user.waiting.iterator();
      Turn next = oldestFirst.next();
      if (user.runningBytes > 0 && user.runningBytes + next.bytes > bytesMax) {
        return;
      }
      oldestFirst.remove();
      user.runningBytes += next.bytes;
      next.isRunning = true;
      next.begun.complete(null);
    }
    if (user.runningBytes == 0) {
      users.remove(owner, user);
    }
  }
}
