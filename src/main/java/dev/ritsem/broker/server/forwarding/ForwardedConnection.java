package dev.ritsem.broker.server.forwarding;

import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.RequestServices;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The connection of a user whose request a broker has passed on, as handlers see it.
 *
 * @param sender the connection of that broker
 * @param services of this node: those of a sender in the same JVM check no permissions
 */
record ForwardedConnection(Connection sender, EnvelopeUser user, RequestServices services)
    implements Connection {
  @Override
  public KafkaPrincipal principal() {
    return user.principal();
  }

  @Override
  public InetAddress remoteAddress() {
    return user.address();
  }

  @Override
  public String listenerName() {
    return sender.listenerName();
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return sender.eventLoop();
  }

  @Override
  public Object orderKey() {
    return List.of(sender.orderKey(), user);
  }

  @Override
  public void onClose(Runnable listener) {
    sender.onClose(listener);
  }

  @Override
  public void forgetOnClose(Runnable listener) {
    sender.forgetOnClose(listener);
  }

  @Override
  public boolean isLost() {
    return sender.isLost();
  }

  @Override
  public boolean isForwarded() {
    return true;
  }
}
