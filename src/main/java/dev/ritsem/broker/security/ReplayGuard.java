package dev.ritsem.broker.security;

import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.security.ReplayCache.Admission;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.ietf.jgss.GSSContext;
import org.ietf.jgss.GSSCredential;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.GSSManager;
import org.ietf.jgss.GSSName;
import org.ietf.jgss.Oid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protection against replayed Kerberos tokens in a JVM whose own replay cache is turned off, as
 * the launcher does. The JDK's cache has no bound, and stores a token before it reveals the sender.
 */
final class ReplayGuard {
  private static final Logger log = LoggerFactory.getLogger(ReplayGuard.class);

  private static final String KERBEROS_MECHANISM = "1.2.840.113554.1.2.2";

  /** Like the JDK's, it covers all listeners and outlasts a restart of a node in the same JVM. */
  private static final ReplayCache CACHE = new ReplayCache(OperationLimit.REPLAY_CACHE.bytes());

  /** A client's clock may be ahead by the skew, and its token is then valid for as long again. */
  private final Duration validity = AllowedClockSkew.configured().multipliedBy(2);

  private ReplayGuard() {}

  /** Null if the JDK has its own cache. */
  static @Nullable ReplayGuard ifNeeded() {
    return "none".equals(System.getProperty("sun.security.krb5.rcache")) ? new ReplayGuard() : null;
  }

  /**
   * Whether the exchange may go on with this first token.
   *
   * @throws SaslException if the token is invalid
   */
  boolean admits(Subject node, KerberosName service, byte[] token, Clock clock)
      throws SaslException {
    String client;
    try {
      client = SecurityManagerCompatibility.get().callAs(node, () -> sender(service, token));
    } catch (CompletionException e) {
      throw new SaslException("the Kerberos token is invalid", e.getCause());
    }
    Admission admission =
        CACHE.admit(
            client, ServiceTickets.authenticator(token), clock.nowMs(), validity.toMillis());
    if (admission == Admission.TOO_MANY) {
      log.warn(
          "Kerberos login of {} refused: the replay cache has no room for more of its logins within"
              + " {} s. Reuse connections, or raise the heap",
          client,
          validity.toSeconds());
    }
    return admission == Admission.ADMITTED;
  }

  /** A SASL server names its client only after the last message, so this reads the token too. */
  private static String sender(KerberosName service, byte[] token) throws GSSException {
    GSSManager manager = GSSManager.getInstance();
    Oid kerberos = new Oid(KERBEROS_MECHANISM);
    GSSName name =
        service.hostName() == null
            ? null
            : manager.createName(
                service.serviceName() + "@" + service.hostName(),
                GSSName.NT_HOSTBASED_SERVICE,
                kerberos);
    GSSContext context =
        manager.createContext(
            manager.createCredential(
                name, GSSCredential.INDEFINITE_LIFETIME, kerberos, GSSCredential.ACCEPT_ONLY));
    try {
      context.acceptSecContext(token, 0, token.length);
      return context.getSrcName().toString();
    } finally {
      context.dispose();
    }
  }
}
