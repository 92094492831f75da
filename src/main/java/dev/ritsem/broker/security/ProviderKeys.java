package dev.ritsem.broker.security;

import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.concurrent.PeriodicTask;
import java.io.IOException;
import java.net.URL;
import java.security.Key;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.oauthbearer.internals.secured.CloseableVerificationKeyResolver;
import org.apache.kafka.common.security.oauthbearer.internals.secured.ConfigurationUtils;
import org.apache.kafka.common.security.oauthbearer.internals.secured.JaasOptionsUtils;
import org.apache.kafka.common.security.oauthbearer.internals.secured.Retry;
import org.jose4j.http.Get;
import org.jose4j.jwk.HttpsJwks;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.VerificationJwkSelector;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key set at the HTTP endpoint of an OAuth provider. It is fetched regularly, and after a token
 * with an unknown key. Such tokens share one fetch, whereas Kafka's resolver queues one for each
 * key ID that a client invents. Thread-safe; only {@link #configure} blocks.
 */
final class ProviderKeys implements CloseableVerificationKeyResolver {
  private static final Logger log = LoggerFactory.getLogger(ProviderKeys.class);

  /** The time from the end of a refresh to the next one. */
  private static final long PAUSE_MS = 1_000;

  /** For so long, the same unknown key causes no further refresh, as in Kafka. */
  private static final long MISSED_MS = 60_000;

  private final ScheduledExecutorService thread = IdleThreads.scheduled("ritsem-oauth-keys", 1);

  /** 0 if idle, 1 during a refresh and its pause, 2 if another one follows. */
  private final AtomicInteger refreshes = new AtomicInteger();

  /** The hash of the last unknown key ID. */
  private final AtomicReference<@Nullable Integer> lastMissed = new AtomicReference<>();

  private volatile List<JsonWebKey> keys = List.of();
  private volatile Runnable update = () -> {};

  @Override
  public void configure(
      Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> logins) {
    ConfigurationUtils settings = new ConfigurationUtils(configs, saslMechanism);
    URL url = settings.validateUrl(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL);
    long intervalMs =
        settings.validateLong(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS, true, 1L);
    Retry<List<JsonWebKey>> retry =
        new Retry<>(
            settings.validateLong(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS),
            settings.validateLong(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS));
    Get http = new Get();
    JaasOptionsUtils options = new JaasOptionsUtils(saslMechanism, logins);
    if (options.shouldCreateSSLSocketFactory(url)) {
      http.setSslSocketFactory(options.createSSLSocketFactory());
    }
    try {
      keys = fetch(url, http);
    } catch (ExecutionException e) {
      throw new KafkaException("the key set cannot be fetched from " + url, e.getCause());
    }
    update =
        () -> {
          try {
            keys = retry.execute(() -> thread.isShutdown() ? keys : fetch(url, http));
          } catch (ExecutionException e) {
            log.warn("The key set cannot be fetched from {}; the known keys remain", url, e);
          }
        };
    var _ =
        thread.scheduleWithFixedDelay(
            PeriodicTask.of("refresh the OAuth key set", this::requestRefresh),
            intervalMs,
            intervalMs,
            TimeUnit.MILLISECONDS);
  }

  private static List<JsonWebKey> fetch(URL url, Get http) throws ExecutionException {
    HttpsJwks endpoint = new HttpsJwks(url.toString());
    endpoint.setSimpleHttpGet(http);
    try {
      return List.copyOf(endpoint.getJsonWebKeys());
    } catch (JoseException | IOException | RuntimeException e) {
      throw new ExecutionException(e);
    }
  }

  @Override
  public Key resolveKey(JsonWebSignature signature, List<JsonWebStructure> nesting)
      throws UnresolvableKeyException {
    JsonWebKey key;
    try {
      key = new VerificationJwkSelector().select(signature, keys);
    } catch (JoseException e) {
      throw new UnresolvableKeyException("No key fits the token's header", e);
    }
    if (key == null) {
      int id = Objects.hashCode(signature.getKeyIdHeaderValue());
      if (!Objects.equals(lastMissed.getAndSet(id), id)) {
        requestRefresh();
      }
      throw new UnresolvableKeyException("The provider's key set does not have the token's key");
    }
    return key.getKey();
  }

  private void requestRefresh() {
    if (refreshes.getAndUpdate(count -> Math.min(2, count + 1)) == 0) {
      thread.execute(this::refresh);
    }
  }

  private void refresh() {
    PeriodicTask.of("fetch the OAuth key set", update).run();
    var _ = thread.schedule(this::endPause, PAUSE_MS, TimeUnit.MILLISECONDS);
  }

  private void endPause() {
    if (refreshes.decrementAndGet() > 0) {
      refresh();
    } else {
      var _ = thread.schedule(() -> lastMissed.set(null), MISSED_MS, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
