package dev.ritsem.broker.server;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The connections that have lost their memory, but still hold it. An event loop reads from all its
 * connections before it runs a task, and could fill the heap meanwhile. So it frees that memory
 * before each request. Thread-safe.
 */
final class Evictions {
  private final Map<EventLoop, OfLoop> loops = new ConcurrentHashMap<>();

  /** Those of one event loop. */
  static final class OfLoop {
    private final Queue<Runnable> releases = new ConcurrentLinkedQueue<>();

    /** Called by any thread, which also has the connection closed. */
    void add(Runnable release) {
      releases.add(release);
    }

    /** Called on the event loop. */
    void releaseAll() {
      for (Runnable release = releases.poll(); release != null; release = releases.poll()) {
        release.run();
      }
    }
  }

  OfLoop of(EventLoop loop) {
    return loops.computeIfAbsent(loop, first -> new OfLoop());
  }
}
