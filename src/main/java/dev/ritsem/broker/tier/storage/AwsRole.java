package dev.ritsem.broker.tier.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.limit.BoundedBody;
import dev.ritsem.base.time.Clock;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the role that AWS gives a pod, a container or a machine. They expire after hours, and
 * are renewed before.
 */
final class AwsRole {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(5);
  private static final long RENEWED_BEFORE_MS = Duration.ofMinutes(5).toMillis();

  private static final String OF_CONTAINERS = "http://169.254.170.2";
  private static final String OF_MACHINES = "http://169.254.169.254";
  private static final String ROLES = "/latest/meta-data/iam/security-credentials/";

  private static final int RESPONSE_BYTES_MAX = 1 << 20;
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Map<String, String> environment;
  private final String region;
  private final Clock clock;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(CONNECT_LIMIT)
          .build();

  private @Nullable Expiring latest;

  AwsRole(Map<String, String> environment, String region, Clock clock) {
    this.environment = Map.copyOf(environment);
    this.region = region;
    this.clock = clock;
  }

  private record Expiring(S3Credentials.Keys keys, long expiresAtMs) {}

  /**
   * Valid keys; empty if there is no role.
   *
   * @throws IOException if the service that gives the keys does not respond as expected
   */
  synchronized Optional<S3Credentials.Keys> keys() throws IOException, InterruptedException {
    Expiring known = latest;
    if (known != null && clock.nowMs() < known.expiresAtMs() - RENEWED_BEFORE_MS) {
      return Optional.of(known.keys());
    }
    try {
      latest = fetch();
    } catch (IOException e) {
      if (known == null || clock.nowMs() >= known.expiresAtMs()) {
        throw e;
      }
    }
    return Optional.ofNullable(latest).map(Expiring::keys);
  }

  private @Nullable Expiring fetch() throws IOException, InterruptedException {
    String identity = variable("AWS_WEB_IDENTITY_TOKEN_FILE");
    if (!identity.isEmpty()) {
      return ofPod(Path.of(identity));
    }
    String container = variable("AWS_CONTAINER_CREDENTIALS_FULL_URI");
    String path = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    if (!container.isEmpty() || !path.isEmpty()) {
      return ofContainer(URI.create(container.isEmpty() ? OF_CONTAINERS + path : container));
    }
    return variable("AWS_EC2_METADATA_DISABLED").equalsIgnoreCase("true") ? null : ofMachine();
  }

  private String variable(String name) {
    return environment.getOrDefault(name, "").strip();
  }

  /** A service account of Kubernetes shows its token to AWS. */
  private Expiring ofPod(Path token) throws IOException, InterruptedException {
    String parameters =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=ritsem&RoleArn=%s&WebIdentityToken=%s"
            .formatted(
                S3Bucket.encode(variable("AWS_ROLE_ARN")),
                S3Bucket.encode(Files.readString(token).strip()));
    String server = variable("AWS_ENDPOINT_URL_STS");
    byte[] xml =
        send(HttpRequest.newBuilder(
                    URI.create(
                        server.isEmpty()
                            ? "https://sts.%s.amazonaws.com/".formatted(region)
                            : server))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(parameters)))
            .getBytes(StandardCharsets.UTF_8);
    return expiring(
        S3Error.element(xml, "AccessKeyId").orElse(""),
        S3Error.element(xml, "SecretAccessKey").orElse(""),
        S3Error.element(xml, "SessionToken").orElse(""),
        S3Error.element(xml, "Expiration").orElse(""));
  }

  private Expiring ofContainer(URI uri) throws IOException, InterruptedException {
    String file = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    String token =
        file.isEmpty()
            ? variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")
            : Files.readString(Path.of(file)).strip();
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    return expiring(JSON.readTree(send(request)));
  }

  private @Nullable Expiring ofMachine() throws IOException, InterruptedException {
    String server = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT").replaceAll("/+$", "");
    String address = server.isEmpty() ? OF_MACHINES : server;
    String token;
    try {
      token =
          send(
              HttpRequest.newBuilder(URI.create(address + "/latest/api/token"))
                  .header("X-aws-ec2-metadata-token-ttl-seconds", "60")
                  .PUT(BodyPublishers.noBody()));
    } catch (IOException e) {
      if (latest != null) {
        throw e;
      }
      // Not a machine of AWS.
      return null;
    }
    String header = "X-aws-ec2-metadata-token";
    HttpRequest.Builder roles =
        HttpRequest.newBuilder(URI.create(address + ROLES)).header(header, token);
    String role = send(roles).lines().findFirst().orElse("");
    return role.isEmpty()
        ? null
        : expiring(
            JSON.readTree(
                send(
                    HttpRequest.newBuilder(URI.create(address + ROLES + role))
                        .header(header, token))));
  }

  private static Expiring expiring(JsonNode json) throws IOException {
    return expiring(
        json.path("AccessKeyId").asText(),
        json.path("SecretAccessKey").asText(),
        json.path("Token").asText(),
        json.path("Expiration").asText());
  }

  private static Expiring expiring(String id, String secret, String token, String expiration)
      throws IOException {
    if (id.isEmpty() || secret.isEmpty()) {
      throw new IOException("AWS returned no credentials for this machine's IAM role");
    }
    try {
      return new Expiring(
          new S3Credentials.Keys(id, secret, token), Instant.parse(expiration).toEpochMilli());
    } catch (DateTimeParseException e) {
      throw new IOException(
          "invalid expiration time in the IAM role credentials: " + expiration, e);
    }
  }

  /** The body of the response; empty if there is nothing at the address. */
  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<BoundedBody> response =
        http.send(
            request.timeout(RESPONSE_LIMIT).build(),
            head -> new BoundedBody(RESPONSE_BYTES_MAX, RESPONSE_LIMIT));
    String body = new String(response.body().take(), StandardCharsets.UTF_8);
    if (response.statusCode() == NOT_FOUND) {
      return "";
    }
    if (response.statusCode() != OK) {
      throw new IOException(
          "%s rejected the request for IAM role credentials with status %s: %s"
              .formatted(response.uri().getHost(), response.statusCode(), body));
    }
    return body;
  }
}
