package dev.ritsem.connect;

import dev.ritsem.connectclient.WorkerCredentials;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.apache.kafka.connect.rest.ConnectRestExtensionContext;
import org.jspecify.annotations.Nullable;

/**
 * The extension that makes a worker's REST API demand the password of {@link WorkerCredentials}, by
 * HTTP Basic authentication (KIP-285).
 *
 * <p>It runs in the worker's JVM, which gets a copy of this one class. So it must have no nested
 * classes, and use nothing of Ritsem but constants.
 */
public final class WorkerAuthentication
    implements ConnectRestExtension, ContainerRequestFilter, ContainerResponseFilter {
  /** Workers sign these requests with the key of their cluster (KIP-507). */
  private static final Pattern BETWEEN_WORKERS =
      Pattern.compile("POST /connectors/[^/]+/tasks|PUT /connectors/[^/]+/fence");

  /** The worker reads such a request whole before it checks the signature. */
  private static final long SIGNED_BYTES_MAX = 2_000_000;

  /** Parsing takes ten times a body's size, so few of the larger ones may be read at a time. */
  private static final long SMALL_BYTES_MAX = 50_000;

  private static final int LARGE_REQUESTS_MAX = 4;
  private static final String HOLDS_PERMIT = "ritsem.large.request";

  /** Health checks use these. They show no more than the names of the connectors. */
  private static final Pattern PROBES = Pattern.compile("GET /(health|connectors)");

  /** No page of another site can have such a host name. */
  private static final Pattern ADDRESS = Pattern.compile("localhost|[\\d.]+|\\[.*]");

  private static final String REFUSAL =
      "{\"error_code\":401,\"message\":\"This worker needs the user "
          + WorkerCredentials.USER
          + " and the password in "
          + WorkerCredentials.FILE
          + " of its directory\"}";

  private final Semaphore largeRequests = new Semaphore(LARGE_REQUESTS_MAX);
  private byte[] expected = new byte[0];

  @Override
  public void configure(Map<String, ?> settings) {
    Object protocol = settings.get("connect.protocol");
    if (protocol != null && !protocol.toString().strip().equalsIgnoreCase("sessioned")) {
      throw new ConfigException(
          "connect.protocol",
          protocol,
          "must be sessioned; with other protocols, requests between workers are not signed");
    }
    String login =
        WorkerCredentials.USER
            + ":"
            + Objects.requireNonNull(
                settings.get(WorkerCredentials.SETTING), WorkerCredentials.SETTING);
    expected =
        ("Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
            .getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void register(ConnectRestExtensionContext worker) {
    worker.configurable().register(this);
  }

  @Override
  public void filter(ContainerRequestContext request) {
    String authorization = request.getHeaderString(HttpHeaders.AUTHORIZATION);
    long bodyBytes = bodyBytes(request);
    if (!allows(
        request.getMethod(), request.getUriInfo().getRequestUri(), authorization, bodyBytes)) {
      request.abortWith(
          Response.status(Response.Status.UNAUTHORIZED)
              .type(MediaType.APPLICATION_JSON)
              .entity(REFUSAL.getBytes(StandardCharsets.UTF_8))
              .build());
    } else if (bodyBytes > SMALL_BYTES_MAX && !hasPassword(authorization)) {
      if (largeRequests.tryAcquire()) {
        request.setProperty(HOLDS_PERMIT, true);
      } else {
        request.abortWith(Response.status(Response.Status.SERVICE_UNAVAILABLE).build());
      }
    }
  }

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    if (request.getProperty(HOLDS_PERMIT) != null) {
      request.removeProperty(HOLDS_PERMIT);
      largeRequests.release();
    }
  }

  private static long bodyBytes(ContainerRequestContext request) {
    String length = request.getHeaderString(HttpHeaders.CONTENT_LENGTH);
    if (request.getHeaderString("Transfer-Encoding") != null) {
      return Long.MAX_VALUE;
    }
    return length == null ? 0 : Long.parseLong(length);
  }

  boolean allows(String method, URI uri, @Nullable String authorization, long bodyBytes) {
    String call = method + " " + uri.getRawPath();
    boolean isProbe =
        PROBES.matcher(call).matches()
            && uri.getRawQuery() == null
            && ADDRESS.matcher(String.valueOf(uri.getHost())).matches();
    return isProbe
        || (BETWEEN_WORKERS.matcher(call).matches() && bodyBytes <= SIGNED_BYTES_MAX)
        || hasPassword(authorization);
  }

  private boolean hasPassword(@Nullable String authorization) {
    return authorization != null
        && MessageDigest.isEqual(expected, authorization.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String version() {
    return "1";
  }

  @Override
  public void close() {
    // It holds nothing.
  }
}
