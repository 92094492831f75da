package dev.ritsem.tool.connect;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.connect.rest.ConnectRestExtension;
import org.apache.kafka.connect.rest.ConnectRestExtensionContext;
import org.jspecify.annotations.Nullable;

/**
 * The extension that makes a worker's REST API demand the password of {@link WorkerCredentials}, by
 * HTTP Basic authentication (KIP-285).
 *
 * <p>Other workers need the password too. Connect's own signatures (KIP-507) are not enough,
 * because any member of the group can turn them off.
 */
public final class WorkerAuthentication implements ConnectRestExtension, ContainerRequestFilter {
  /** Health checks use these. They show no more than the names of the connectors. */
  private static final Pattern PROBES = Pattern.compile("GET /(health|connectors)");

  /** No page of another site can have such a host name. */
  private static final Pattern ADDRESS = Pattern.compile("localhost|[\\d.]+|\\[.*]");

  private static final String REFUSAL =
      "{\"error_code\":401,\"message\":\"Authenticate as user "
          + WorkerCredentials.USER
          + " with the password from "
          + WorkerCredentials.FILE
          + " in the worker's directory\"}";

  private @Nullable WorkerSecret secret;
  private String address = "";

  @Override
  public void configure(Map<String, ?> settings) {
    secret = new WorkerSecret(settings);
    address =
        String.valueOf(settings.get("rest.advertised.host.name")).strip()
            + ":"
            + String.valueOf(settings.get("rest.advertised.port")).strip();
  }

  @Override
  public void register(ConnectRestExtensionContext worker) {
    worker.configurable().register(this);
  }

  @Override
  public void filter(ContainerRequestContext request) {
    String authorization = request.getHeaderString(HttpHeaders.AUTHORIZATION);
    String challenge = request.getUriInfo().getQueryParameters().getFirst(WorkerSecret.CHALLENGE);
    // A group member can add a challenge to the URL that it advertises. A change that is forwarded
    // there must not get the proof's status, which means success.
    if (challenge != null && request.getMethod().equals("GET")) {
      request.abortWith(Response.noContent().header(WorkerSecret.PROOF, proof(challenge)).build());
    } else if (!allows(request.getMethod(), request.getUriInfo().getRequestUri(), authorization)) {
      request.abortWith(
          Response.status(Response.Status.UNAUTHORIZED)
              .type(MediaType.APPLICATION_JSON)
              .entity(REFUSAL.getBytes(StandardCharsets.UTF_8))
              .build());
    }
  }

  /** Uses the configured address, never the request's Host header, which the caller chooses. */
  String proof(String challenge) {
    return Objects.requireNonNull(secret).proof(address, challenge);
  }

  boolean allows(String method, URI uri, @Nullable String authorization) {
    String call = method + " " + uri.getRawPath();
    boolean isProbe =
        PROBES.matcher(call).matches()
            && uri.getRawQuery() == null
            && ADDRESS.matcher(String.valueOf(uri.getHost())).matches();
    return isProbe
        || WorkerSecret.matches(Objects.requireNonNull(secret).authorization(), authorization);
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
