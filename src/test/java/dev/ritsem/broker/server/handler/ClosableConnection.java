package dev.ritsem.broker.server.handler;

import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.RequestServices;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** A connection whose event loop is the caller, and which a test closes. */
public final class ClosableConnection implements Connection {
  private final List<Runnable> listeners = new ArrayList<>();
  private final List<Runnable> nextRequest = new ArrayList<>();
  private String softwareName = "";
  private boolean closed;
  private RequestServices services = RequestServices.NONE;
  private KafkaPrincipal principal = KafkaPrincipal.ANONYMOUS;

  public static ClosableConnection of(String user) {
    ClosableConnection connection = new ClosableConnection();
    connection.principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
    return connection;
  }

  public static ClosableConnection with(RequestServices services) {
    ClosableConnection connection = new ClosableConnection();
    connection.services = services;
    return connection;
  }

  @Override
  public RequestServices services() {
    return services;
  }

  @Override
  public KafkaPrincipal principal() {
    return principal;
  }

  public void close() {
    closed = true;
    List.copyOf(listeners).forEach(Runnable::run);
  }

  /** Another request comes. */
  public void nextRequest() {
    List<Runnable> waiting = List.copyOf(nextRequest);
    nextRequest.clear();
    waiting.forEach(Runnable::run);
  }

  public int listeners() {
    return listeners.size();
  }

  @Override
  public String listenerName() {
    return "PLAINTEXT";
  }

  @Override
  public InetAddress localAddress() {
    return InetAddress.getLoopbackAddress();
  }

  @Override
  public InetAddress remoteAddress() {
    return InetAddress.getLoopbackAddress();
  }

  @Override
  public String softwareName() {
    return softwareName;
  }

  public void softwareName(String name) {
    softwareName = name;
  }

  @Override
  public void onNextRequest(Runnable listener) {
    nextRequest.add(listener);
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return new Caller();
  }

  @Override
  public void onClose(Runnable listener) {
    if (closed) {
      listener.run();
    } else {
      listeners.add(listener);
    }
  }

  @Override
  public void forgetOnClose(Runnable listener) {
    listeners.remove(listener);
  }

  @Override
  public boolean isLost() {
    return closed;
  }

  /** Runs tasks immediately. */
  private static final class Caller extends AbstractExecutorService
      implements ScheduledExecutorService {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
      if (delay > 0) {
        throw new UnsupportedOperationException("there is no time here");
      }
      EmbeddedChannel loop = new EmbeddedChannel();
      ScheduledFuture<?> done = loop.eventLoop().schedule(task, 0, unit);
      loop.runPendingTasks();
      return done;
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
      throw new UnsupportedOperationException("there is no time here");
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
        Runnable task, long initialDelay, long period, TimeUnit unit) {
      throw new UnsupportedOperationException("there is no time here");
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable task, long initialDelay, long delay, TimeUnit unit) {
      throw new UnsupportedOperationException("there is no time here");
    }
  }
}
