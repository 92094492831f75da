package dev.ritsem.broker.server;

import java.util.concurrent.ScheduledExecutorService;

/**
 * The connection of a client in this JVM.
 *
 * @param listenerName the listener whose addresses the client gets
 * @param eventLoop handles its requests
 */
public record InProcessConnection(String listenerName, ScheduledExecutorService eventLoop)
    implements Connection {
  /** The account of all these clients in the memory budget. */
  public static final String ACCOUNT = "(in-process clients)";

  @Override
  public String account() {
    return ACCOUNT;
  }
}
