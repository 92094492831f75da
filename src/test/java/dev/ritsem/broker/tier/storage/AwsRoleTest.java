package dev.ritsem.broker.tier.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.ritsem.testing.ManualClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys of roles, from each of the services that give them. */
class AwsRoleTest {
  private static final S3Credentials.Keys KEYS = new S3Credentials.Keys("id", "secret", "token");

  private final ManualClock clock = new ManualClock(1_000_000_000_000L);
  private final Map<String, String> environment = new HashMap<>();

  /** Bodies by method and path. */
  private final Map<String, String> responses = new ConcurrentHashMap<>();

  private final AtomicInteger requests = new AtomicInteger();

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init")
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      requests.incrementAndGet();
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      String login =
          Objects.requireNonNullElse(
              exchange.getRequestHeaders().getFirst("Authorization"),
              Objects.requireNonNullElse(
                  exchange.getRequestHeaders().getFirst("X-aws-ec2-metadata-token"), ""));
      String response =
          responses.getOrDefault(
              "%s %s %s%s"
                  .formatted(exchange.getRequestMethod(), exchange.getRequestURI(), login, body),
              "");
      S3InMemory.respond(
          exchange, response.isEmpty() ? 500 : 200, response.getBytes(StandardCharsets.UTF_8));
    }
  }

  private String address() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  private AwsRole role() {
    return new AwsRole(environment, "eu-west-1", clock);
  }

  private String json(Duration validFor) {
    return """
    {"Code": "Success", "AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "token",
     "Expiration": "%s"}
    """
        .formatted(Instant.ofEpochMilli(clock.nowMs()).plus(validFor));
  }

  @Test
  void aMachineHasARole() throws Exception {
    environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", address());
    String roles = "/latest/meta-data/iam/security-credentials/";
    responses.put("PUT /latest/api/token ", "session");
    responses.put("GET " + roles + " session", "node-role\n");
    responses.put("GET " + roles + "node-role session", json(Duration.ofHours(6)));

    assertThat(role().keys()).contains(KEYS);
  }

  @Test
  void aContainerHasARole() throws Exception {
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", address() + "/v1/credentials");
    environment.put(
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
        Files.writeString(directory.resolve("token"), "shown\n").toString());
    responses.put("GET /v1/credentials shown", json(Duration.ofHours(6)));

    assertThat(role().keys()).contains(KEYS);
  }

  @Test
  void aServiceAccountHasARole() throws Exception {
    environment.put("AWS_ENDPOINT_URL_STS", address() + "/");
    environment.put("AWS_ROLE_ARN", "arn:aws:iam::1:role/a");
    environment.put(
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        Files.writeString(directory.resolve("token"), "ey.J").toString());
    responses.put(
        "POST / Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=ritsem"
            + "&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fa&WebIdentityToken=ey.J",
        """
        <AssumeRoleWithWebIdentityResponse><Credentials><AccessKeyId>id</AccessKeyId>
        <SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
        <Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResponse>
        """);

    assertThat(role().keys()).contains(KEYS);
  }

  @Test
  void keysAreRenewedBeforeTheyExpire() throws Exception {
    environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", address() + "/");
    responses.put("GET / ", json(Duration.ofHours(1)));
    AwsRole role = role();

    role.keys();
    clock.advanceMs(Duration.ofMinutes(50).toMillis());
    role.keys();
    assertThat(requests).as("still valid").hasValue(1);

    clock.advanceMs(Duration.ofMinutes(8).toMillis());
    responses.clear();
    assertThat(role.keys()).as("the service fails, and the keys are valid").contains(KEYS);
    assertThat(requests).hasValue(2);

    clock.advanceMs(Duration.ofMinutes(2).toMillis());
    assertThatThrownBy(role::keys).isInstanceOf(IOException.class).hasMessageContaining("500");
  }

  @Test
  void othersHaveNone() throws Exception {
    environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", address());

    assertThat(role().keys()).isEqualTo(Optional.empty());
  }
}
