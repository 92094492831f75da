package dev.ritsem.node.internal.cluster;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.concurrent.PeriodicTask;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.replication.dispatch.ActorDispatchers;
import dev.ritsem.broker.security.BrokerLogin;
import dev.ritsem.broker.security.TlsKeys;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.SaslLogin;
import java.time.Duration;

/** How this broker connects to others for records, heartbeats and requests. */
final class InterBrokerSecurity {
  /** How soon a changed key file is noticed. */
  private static final Duration KEY_CHECK = Duration.ofSeconds(2);

  private InterBrokerSecurity() {}

  /**
   * What the listener of other brokers demands, by this node's settings for its own one. Keys and
   * login last as long as the actor system.
   *
   * @throws dev.ritsem.base.config.SettingsException if there is no key or no login
   */
  static ConnectionSecurity of(Settings settings, Listener listener, ActorSystem<?> system) {
    ConnectionSecurity security = ConnectionSecurity.PLAINTEXT;
    if (listener.encrypts()) {
      TlsKeys keys = TlsKeys.toDialNodes(settings, listener.name(), listener.securityProtocol());
      watch(keys, system.classicSystem());
      security = ConnectionSecurity.ssl(keys::engine);
    }
    if (listener.authenticates()) {
      BrokerLogin login = BrokerLogin.of(settings, listener.name());
      SaslLogin made = new SaslLogin(login.mechanism(), login.context(), login.configs());
      system.classicSystem().registerOnTermination(made::close);
      security = security.withSasl(made);
    }
    return security;
  }

  /** Lets the keys follow their files until the actor system ends. */
  static void watch(TlsKeys keys, akka.actor.ActorSystem system) {
    Cancellable _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                KEY_CHECK,
                KEY_CHECK,
                PeriodicTask.of("reload the TLS keys", keys::reload),
                system.dispatchers().lookup(ActorDispatchers.BLOCKING_IO));
    system.registerOnTermination(keys::close);
  }
}
