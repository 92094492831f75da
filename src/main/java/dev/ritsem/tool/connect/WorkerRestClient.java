package dev.ritsem.tool.connect;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.ritsem.client.internal.connect.WorkerCredentials;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.lang.reflect.Proxy;
import java.net.URI;
import javax.crypto.SecretKey;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a worker's requests to other workers, with the password.
 *
 * <p>Anyone with Read on the group can become its leader and advertise any address. So before each
 * request, the recipient must prove that it already knows the password.
 */
final class WorkerRestClient extends RestClient {
  private final WorkerSecret secret;

  WorkerRestClient(AbstractConfig config) {
    super(config);
    secret = new WorkerSecret(config.originals());
  }

  /** The other overloads call this one. */
  @Override
  public <T> HttpResponse<T> httpRequest(
      String url,
      String method,
      @Nullable HttpHeaders headers,
      @Nullable Object body,
      TypeReference<T> format,
      @Nullable SecretKey sessionKey,
      @Nullable String algorithm) {
    URI target = URI.create(url);
    if (!secret.isKnownAt(
        target,
        challenge ->
            super.httpRequest(challenge.toString(), "GET", null, null, format, null, null)
                .headers())) {
      throw new ConnectRestException(
          Response.Status.BAD_GATEWAY,
          "The group member at %s is not a worker with the same %s"
              .formatted(target.getRawAuthority(), WorkerCredentials.FILE));
    }
    return super.httpRequest(url, method, passwordHeader(), body, format, sessionKey, algorithm);
  }

  /** Connect calls only one method of this large interface. */
  private HttpHeaders passwordHeader() {
    return (HttpHeaders)
        Proxy.newProxyInstance(
            HttpHeaders.class.getClassLoader(),
            new Class<?>[] {HttpHeaders.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("getHeaderString")
                  && HttpHeaders.AUTHORIZATION.equals(arguments[0])) {
                return secret.authorization();
              }
              throw new UnsupportedOperationException(method.getName());
            });
  }
}
