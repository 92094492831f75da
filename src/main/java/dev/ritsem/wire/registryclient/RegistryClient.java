package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.BoundedBody;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.schema.ParsedSchema;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client for the HTTP API of Confluent's schema registry. Its methods block, except those of the
 * {@link #lookup} that a node uses. If the registry responds with an error, the cause of the {@link
 * IOException} is a {@link RegistryException}.
 */
public final class RegistryClient {
  private static final Duration CONNECT = Duration.ofSeconds(2);
  private static final Duration RESPONSE = Duration.ofSeconds(5);
  private static final int RESPONSE_BYTES_MAX = 4_000_000;

  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int SERVER_ERRORS = 500;
  private static final Set<Integer> RETRIABLE = Set.of(408, 429);
  private static final ObjectMapper JSON = UntrustedJson.mapper().build();

  private final List<URI> urls;
  private final @Nullable String authorization;
  private final HttpClient http;

  /**
   * @param properties with the names of {@link SchemaSettings}
   * @throws SettingsException if a URL cannot be used
   * @throws org.apache.kafka.common.KafkaException if a key cannot be used
   */
  public RegistryClient(Map<String, String> properties) {
    this.urls =
        Stream.of(property(properties, SchemaSettings.URL).orElse("").split(",", -1))
            .map(RegistryClient::url)
            .toList();
    this.authorization = authorization(properties).orElse(null);
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT);
    Map<String, String> tls = tls(properties);
    if (!tls.isEmpty()) {
      DefaultSslEngineFactory keys = new DefaultSslEngineFactory();
      keys.configure(new ConfigDef().withClientSslSupport().parse(tls));
      builder.sslContext(keys.sslContext());
    }
    this.http = builder.build();
  }

  private static URI url(String text) {
    try {
      URI url = URI.create(text.strip().replaceAll("/+$", ""));
      if (url.getHost() != null && Set.of("http", "https").contains(url.getScheme())) {
        return url;
      }
    } catch (IllegalArgumentException e) {
      // The same message as for other texts that are not URLs.
    }
    throw new SettingsException(
        SchemaSettings.URL_NAME + " must be a URL such as http://registry:8081");
  }

  /** Clients know most names without the prefix, too. */
  private static Optional<String> property(Map<String, String> properties, String name) {
    return Optional.ofNullable(
        properties.getOrDefault(SchemaSettings.PREFIX + name, properties.get(name)));
  }

  private Optional<String> authorization(Map<String, String> properties) {
    return property(properties, SchemaSettings.TOKEN)
        .map(token -> "Bearer " + token)
        .or(() ->
            property(properties, SchemaSettings.USER_INFO)
                .or(() -> Optional.ofNullable(urls.get(0).getUserInfo()))
                .map(user -> user.getBytes(StandardCharsets.UTF_8))
                .map(user -> "Basic " + Base64.getEncoder().encodeToString(user)));
  }

  /** Only the registry's own: brokers may have other keys. */
  private static Map<String, String> tls(Map<String, String> properties) {
    Map<String, String> tls = new HashMap<>();
    properties.forEach((name, value) -> {
      if (name.startsWith(SchemaSettings.PREFIX + "ssl.")) {
        tls.put(name.substring(SchemaSettings.PREFIX.length()), value);
      }
    });
    return tls;
  }

  /** The schema with an id. */
  public JsonNode withId(int id) throws IOException, InterruptedException {
    return call("/schemas/ids/" + id, null);
  }

  /** Like {@link #withId}, but a Protobuf schema is the base64 of its file descriptor. */
  public JsonNode serializedWithId(int id) throws IOException, InterruptedException {
    return call("/schemas/ids/" + id + "?format=serialized", null);
  }

  /** A version of a subject. */
  public JsonNode version(String subject, int version) throws IOException, InterruptedException {
    return call(pathOf(subject) + "/versions/" + version, null);
  }

  /** The version numbers of a subject. */
  public JsonNode versions(String subject) throws IOException, InterruptedException {
    return call(pathOf(subject) + "/versions", null);
  }

  /** The version of a subject that has this schema. */
  public JsonNode find(String subject, JsonNode schema) throws IOException, InterruptedException {
    return call(pathOf(subject), schema);
  }

  /** Adds a schema to a subject, unless the subject has it already. */
  public void register(String subject, JsonNode schema) throws IOException, InterruptedException {
    call(pathOf(subject) + "/versions", schema);
  }

  /**
   * Reads the schemas that a schema uses, and parses it.
   *
   * @throws RuntimeException if the schema is not valid
   */
  public ParsedSchema parse(JsonNode schema) throws IOException, InterruptedException {
    PeakMemory memory = PeakMemory.uncharged();
    try {
      return ReferenceWalk.from(schema, this::versionNow, Runnable::run, memory)
          .toCompletableFuture()
          .get()
          .parse(memory)
          .schema();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      if (e.getCause() instanceof InterruptedException interrupted) {
        throw interrupted;
      }
      throw new IllegalArgumentException(CompletionCause.of(e).getMessage(), e);
    }
  }

  /** On this thread, because asynchronous calls need the application's common pool. */
  private CompletionStage<SchemaLookup.Response> versionNow(String subject, int version) {
    try {
      JsonNode found = version(subject, version);
      return CompletableFuture.completedFuture(new SchemaLookup.Response(0, () -> found));
    } catch (IOException | InterruptedException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The same registry without blocking. */
  SchemaLookup lookup() {
    return new SchemaLookup() {
      @Override
      public CompletionStage<Response> requestId(int id) {
        return get("/schemas/ids/" + id, 0);
      }

      @Override
      public CompletionStage<Response> requestVersion(String subject, int version) {
        return get(pathOf(subject) + "/versions/" + version, 0);
      }
    };
  }

  /** Like {@link #call(String, JsonNode)}, from the registry with an index on. */
  private CompletionStage<SchemaLookup.Response> get(String path, int index) {
    URI url = urls.get(index);
    return http.sendAsync(request(url, path, null), RegistryClient::body)
        .handle((response, failure) -> {
          byte[] body = failure == null ? response.body().take() : new byte[0];
          if (failure == null && response.statusCode() == OK) {
            return CompletableFuture.completedFuture(
                new SchemaLookup.Response(body.length, () -> JSON.readTree(body)));
          }
          IOException error =
              failure == null
                  ? error(response.statusCode(), body)
                  : noResponse(url, CompletionCause.of(failure));
          return isFinal(error) || index == urls.size() - 1
              ? CompletableFuture.completedFuture(
                  new SchemaLookup.Response(
                      body.length,
                      () -> {
                        throw error;
                      }))
              : get(path, index + 1);
        })
        .thenCompose(response -> response);
  }

  private static String pathOf(String subject) {
    return "/subjects/" + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Asks one registry after the other, until one gives a final response. */
  private JsonNode call(String path, @Nullable JsonNode posted)
      throws IOException, InterruptedException {
    IOException failure = null;
    for (URI url : urls) {
      try {
        return call(url, path, posted);
      } catch (IOException e) {
        if (isFinal(e)) {
          throw e;
        }
        failure = e;
      }
    }
    throw Objects.requireNonNull(failure);
  }

  /** Whether the registry has refused a request, so that repeating it is pointless. */
  public static boolean isFinal(IOException failure) {
    return failure.getCause() instanceof RegistryException refusal
        && refusal.status() < SERVER_ERRORS
        && !RETRIABLE.contains(refusal.status());
  }

  private JsonNode call(URI url, String path, @Nullable JsonNode posted)
      throws IOException, InterruptedException {
    HttpResponse<BoundedBody> response;
    try {
      response = http.send(request(url, path, posted), RegistryClient::body);
    } catch (IOException e) {
      throw noResponse(url, e);
    }
    byte[] body = response.body().take();
    if (response.statusCode() != OK) {
      throw error(response.statusCode(), body);
    }
    return JSON.readTree(body);
  }

  private HttpRequest request(URI url, String path, @Nullable JsonNode posted) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + path))
            .timeout(RESPONSE)
            .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    if (posted != null) {
      request
          .header("Content-Type", "application/vnd.schemaregistry.v1+json")
          .POST(HttpRequest.BodyPublishers.ofString(posted.toString()));
    }
    return request.build();
  }

  private static BoundedBody body(HttpResponse.ResponseInfo unused) {
    return new BoundedBody(RESPONSE_BYTES_MAX, RESPONSE);
  }

  private static IOException noResponse(URI url, Throwable cause) {
    return new IOException(
        "the schema registry at %s:%s does not respond".formatted(url.getHost(), url.getPort()),
        cause);
  }

  private static IOException error(int status, byte[] body) {
    IOException failure =
        status == NOT_FOUND
            ? new FileNotFoundException("not found in the schema registry")
            : new IOException("the schema registry responded with status " + status);
    failure.initCause(refusal(status, body));
    return failure;
  }

  private static RegistryException refusal(int status, byte[] body) {
    try {
      JsonNode error = JSON.readTree(body);
      return new RegistryException(
          status, error.path("error_code").asInt(status), error.path("message").asText());
    } catch (IOException e) {
      return new RegistryException(status, status, "the response is not JSON");
    }
  }
}
