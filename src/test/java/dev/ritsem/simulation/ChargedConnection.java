package dev.ritsem.simulation;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.handler.ColdReads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The model of a socket with one request. Like {@code SocketConnection}, it has a claim in the
 * memory budget, and closes when that is taken back.
 */
final class ChargedConnection implements Connection {
  static final int BYTES = 16_384;

  private final BrokerProcess process;
  private final ScheduledExecutorService eventLoop;
  private final List<Runnable> closeListeners = new ArrayList<>();
  private final SharedBudget<String>.Claim claim;
  private boolean isClosed;
  private boolean hasResponse;

  ChargedConnection(BrokerProcess process, ScheduledExecutorService eventLoop) {
    this.process = process;
    this.eventLoop = eventLoop;
    this.claim =
        process
            .broker()
            .memory()
            .transients()
            .claim(InProcessConnection.ACCOUNT, BYTES, () -> eventLoop.execute(this::close));
  }

  /** Ends the request; returns whether the client gets the response. */
  boolean respond() {
    hasResponse = true;
    claim.release();
    return !isClosed;
  }

  private void close() {
    isClosed = true;
    boolean isWaiting = !closeListeners.stream().allMatch(ChargedConnection::isOfColdRead);
    List.copyOf(closeListeners).forEach(Runnable::run);
    if (isWaiting) {
      requireResponse();
      process.cluster().mutation().fetchWasShed();
    }
  }

  /** A read of the disk cannot be interrupted, so its fetch ends right after it. */
  private static boolean isOfColdRead(Runnable listener) {
    return listener.getClass().getNestHost() == ColdReads.class;
  }

  private void requireResponse() {
    if (!hasResponse) {
      process.fail("keeps a waiting fetch whose memory was taken back");
    }
  }

  @Override
  public String listenerName() {
    return FrontEnd.LISTENER;
  }

  @Override
  public String account() {
    return InProcessConnection.ACCOUNT;
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return eventLoop;
  }

  @Override
  public void onClose(Runnable listener) {
    if (isClosed) {
      listener.run();
    } else {
      closeListeners.add(listener);
    }
  }

  @Override
  public void forgetOnClose(Runnable listener) {
    closeListeners.remove(listener);
    if (isClosed && isOfColdRead(listener)) {
      process.checkAfterAction(this::requireResponse);
    }
  }
}
