package dev.ritsem.wire.transport;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.SingleThreadEventExecutor;

/**
 * Netty's handler of sockets, which closes them in any case when its event loop ends. Netty 4.2
 * leaves them open if the loop runs tasks while it is asked to end, and then they stay open as long
 * as the process.
 */
public final class ClosingIoHandler implements IoHandler {
  private final SingleThreadEventExecutor loop;
  private final IoHandler sockets;

  private ClosingIoHandler(SingleThreadEventExecutor loop, IoHandler sockets) {
    this.loop = loop;
    this.sockets = sockets;
  }

  /** Makes the handlers of event loops. */
  public static IoHandlerFactory factory() {
    IoHandlerFactory sockets = NioIoHandler.newFactory();
    return executor ->
        new ClosingIoHandler((SingleThreadEventExecutor) executor, sockets.newHandler(executor));
  }

  @Override
  public void initialize() {
    sockets.initialize();
    // Closing a socket queues tasks, which the loop rejects by the time of destroy().
    loop.addShutdownHook(sockets::prepareToDestroy);
  }

  @Override
  public int run(IoHandlerContext context) {
    return sockets.run(context);
  }

  @Override
  public void prepareToDestroy() {
    sockets.prepareToDestroy();
  }

  @Override
  public void destroy() {
    sockets.prepareToDestroy();
    sockets.destroy();
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return sockets.register(handle);
  }

  @Override
  public void wakeup() {
    sockets.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return sockets.isCompatible(type);
  }
}
