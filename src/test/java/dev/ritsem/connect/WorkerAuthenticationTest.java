package dev.ritsem.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.connectclient.WorkerCredentials;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Map;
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
    "GET, http://127.0.0.1/connectors?expand=info",
    "GET, http://127.0.0.1/connectors/shop/config",
    "GET, http://127.0.0.1/connectors/shop/tasks",
    "GET, http://evil.example/connectors",
    "PUT, http://127.0.0.1/connector-plugins/x/config/validate",
    "PUT, http://127.0.0.1/admin/loggers/root",
    "POST, http://127.0.0.1/connectors/shop/restart;/tasks"
  })
  void requestsNeedThePassword(String method, URI uri) {
    assertThat(worker.allows(method, uri, null, 0)).isFalse();
    assertThat(worker.allows(method, uri, authorization("guess"), 0)).isFalse();
    assertThat(worker.allows(method, uri, authorization("secret"), 0)).isTrue();
  }

  @Test
  void largeRequestsOfWorkersNeedThePassword() {
    assertThat(
            worker.allows(
                "POST", URI.create("http://127.0.0.1/connectors/x/tasks"), null, 100_000_000))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, http://127.0.0.1/health",
    "GET, http://localhost/connectors",
    "POST, http://worker-2/connectors/shop/tasks"
  })
  void probesAndSignedRequestsOfOtherWorkersNeedNone(String method, URI uri) {
    assertThat(worker.allows(method, uri, null, 0)).isTrue();
  }

  @Test
  void aProtocolWithoutSignaturesStopsTheStart() {
    assertThatThrownBy(
            () ->
                worker.configure(
                    Map.of(WorkerCredentials.SETTING, "secret", "connect.protocol", "compatible")))
        .hasMessageContaining("must be sessioned");
  }

  @Test
  void theWorkerGetsThisClass() {
    assertThat(WorkerAuthentication.class.getName()).isEqualTo(ConnectDirectory.AUTHENTICATION);
    assertThat(WorkerAuthentication.class.getDeclaredClasses()).isEmpty();
  }

  private static String authorization(String password) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://localhost"));
    new WorkerCredentials(password).authorize(request);
    return request.build().headers().firstValue("Authorization").orElseThrow();
  }
}
