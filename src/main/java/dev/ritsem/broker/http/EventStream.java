package dev.ritsem.broker.http;

import java.time.Duration;

/** A client that receives server-sent events until it leaves. Thread-safe. */
public interface EventStream {
  /**
   * Sends an event.
   *
   * @param name its type, for example {@code record}
   * @param json one line
   */
  void send(String name, byte[] json);

  /**
   * Sends events, and then has more made: a client that receives slowly gets no more than these.
   *
   * @param events in the form of the HTML specification, with their ids
   * @param next runs on one of the server's threads when these have been sent
   */
  void send(byte[] events, Runnable next);

  /** Whether the client has received most of what was sent. If not, the sender should wait. */
  boolean isReady();

  /** Whether the client has left or the server is stopping; then nothing is sent any more. */
  boolean isClosed();

  /** Runs a task when the client has left or the server stops; at once if so already. */
  void onClose(Runnable task);

  /** Runs a task on one of the server's threads, unless the stream is closed by then. */
  void later(Duration delay, Runnable task);

  /** Ends the stream after the last event was sent. Browsers then connect again by default. */
  void end();
}
