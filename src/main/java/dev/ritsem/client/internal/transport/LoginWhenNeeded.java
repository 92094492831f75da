package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.transport.SaslLogin;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

/**
 * The SASL login of a client, made with its first connection: it may ask another server, for which
 * a stream that starts must not wait. Thread-safe.
 */
final class LoginWhenNeeded implements Supplier<SaslLogin>, AutoCloseable {
  private final String mechanism;
  private final JaasContext context;
  private final Map<String, ?> configs;
  private @Nullable SaslLogin made;
  private boolean closed;

  LoginWhenNeeded(String mechanism, JaasContext context, Map<String, ?> configs) {
    this.mechanism = mechanism;
    this.context = context;
    this.configs = configs;
  }

  /**
   * Logs in, the first time. May block.
   *
   * @throws SaslAuthenticationException if that fails
   */
  @Override
  public synchronized SaslLogin get() {
    if (closed) {
      throw new IllegalStateException("the client is closed");
    }
    if (made == null) {
      try {
        made = new SaslLogin(mechanism, context, configs);
      } catch (KafkaException e) {
        throw new SaslAuthenticationException(e.getMessage(), e);
      }
    }
    return made;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (made != null) {
      made.close();
    }
  }
}
