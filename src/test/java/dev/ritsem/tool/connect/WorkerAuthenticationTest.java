package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.MultivaluedHashMap;
import jakarta.ws.rs.core.UriInfo;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerAuthenticationTest {
  private final WorkerAuthentication worker = new WorkerAuthentication();

  @BeforeEach
  void configure() {
    worker.configure(Map.of(WorkerCredentials.SETTING, "secret"));
  }

  @ParameterizedTest
  @CsvSource({
    "POST, http://127.0.0.1/connectors",
    "POST, http://worker-2/connectors/shop/tasks",
    "PUT, http://worker-2/connectors/shop/fence",
    "GET, http://127.0.0.1/connectors?expand=info",
    "GET, http://127.0.0.1/connectors/shop/config",
    "GET, http://127.0.0.1/connectors/shop/tasks",
    "GET, http://evil.example/connectors",
    "PUT, http://127.0.0.1/connector-plugins/x/config/validate",
    "PUT, http://127.0.0.1/admin/loggers/root",
    "POST, http://127.0.0.1/connectors/shop/restart;/tasks"
  })
  void requestsNeedThePassword(String method, URI uri) {
    assertThat(worker.allows(method, uri, null)).isFalse();
    assertThat(worker.allows(method, uri, authorization("guess"))).isFalse();
    assertThat(worker.allows(method, uri, authorization("secret"))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"GET, http://127.0.0.1/health", "GET, http://localhost/connectors"})
  void probesNeedNone(String method, URI uri) {
    assertThat(worker.allows(method, uri, null)).isTrue();
  }

  /** A group member can advertise a real worker's URL with a query, which Connect keeps. */
  @ParameterizedTest
  @CsvSource({
    "DELETE, /connectors/shop",
    "POST, /connectors/shop/tasks",
    "PUT, /connectors/shop/fence"
  })
  void aChangeWithAChallengeIsNotIntercepted(String method, String path) {
    UriInfo uri =
        fake(
            UriInfo.class,
            Map.of(
                "getRequestUri",
                URI.create("http://worker-2" + path + "?" + WorkerSecret.CHALLENGE + "=1"),
                "getQueryParameters",
                new MultivaluedHashMap<>(Map.of(WorkerSecret.CHALLENGE, "1"))));
    ContainerRequestContext cannotBeAborted =
        fake(
            ContainerRequestContext.class,
            Map.of(
                "getMethod",
                method,
                "getUriInfo",
                uri,
                "getHeaderString",
                authorization("secret")));

    assertThatCode(() -> worker.filter(cannotBeAborted)).doesNotThrowAnyException();
  }

  /** Methods without a result throw. */
  private static <T> T fake(Class<T> type, Map<String, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                Objects.requireNonNull(results.get(method.getName()), method.getName())));
  }

  @Test
  void theWorkerGetsItsClasses() {
    List<Class<?>> classes =
        List.of(
            WorkerAuthentication.class,
            WorkerMain.class,
            WorkerRestClient.class,
            WorkerSecret.class);

    assertThat(classes).map(Class::getName).hasSameElementsAs(ConnectDirectory.WORKER_CLASSES);
    assertThat(classes).allSatisfy(type -> assertThat(type.getNestMembers()).hasSize(1));
  }

  private static String authorization(String password) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://localhost"));
    new WorkerCredentials(password).authorize(request::header);
    return request.build().headers().firstValue("Authorization").orElseThrow();
  }
}
