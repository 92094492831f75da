package dev.ritsem.broker.http;

/** The connection on which an {@link HttpCall} has arrived. Thread-safe. */
interface CallConnection {
  /** May stay true after the client has left, as long as the socket is not read. */
  boolean isOpen();

  /** Begins to read the socket, so that {@link #isOpen} shows when the client leaves. */
  default void watch() {}
}
