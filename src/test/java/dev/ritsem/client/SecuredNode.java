package dev.ritsem.client;

import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.broker.security.TokenIssuer;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;

/** A node that clients reach by TLS, with and without SASL. */
public final class SecuredNode implements AutoCloseable {
  public static final String USERNAME = "billing";
  public static final String PASSWORD = "billing's secret";

  static final long SESSION_MS = 600_000;

  private static final long LIMIT_S = 60;

  private final TestCertificate certificate;
  private final TestCertificate elsewhere;
  private final TokenIssuer tokens;
  private final StartedNode node;
  private final int httpPort = FreePorts.next();

  public SecuredNode(Path directory) throws Exception {
    certificate = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
    elsewhere = TestCertificate.make(directory, "CN=server", "dns:elsewhere.example");
    tokens = new TokenIssuer(directory);
    Map<String, String> settings = new HashMap<>(tokens.nodeSettings());
    settings.put("log.dirs", directory.resolve("data").toString());
    settings.put("listeners", "SSL://127.0.0.1:0,SASL_SSL://127.0.0.1:0,ELSEWHERE://127.0.0.1:0");
    settings.put("listener.security.protocol.map", "SSL:SSL,SASL_SSL:SASL_SSL,ELSEWHERE:SSL");
    settings.put("ritsem.http.address", "127.0.0.1:" + httpPort);
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", certificate.pemFile().toString());
    settings.put("listener.name.elsewhere.ssl.keystore.location", elsewhere.pemFile().toString());
    settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,OAUTHBEARER");
    settings.put("connections.max.reauth.ms", "" + SESSION_MS);
    settings.put(
        "listener.name.sasl_ssl.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\";"
            .formatted(USERNAME, PASSWORD));
    node = StartedNode.with(settings);
  }

  /** The properties of Kafka's clients for this mechanism, at {@link #saslSslServers}. */
  Map<String, String> properties(String mechanism, String password) throws Exception {
    Map<String, String> properties = new HashMap<>();
    properties.put("bootstrap.servers", saslSslServers());
    properties.put("security.protocol", "SASL_SSL");
    properties.put("ssl.truststore.type", "PEM");
    properties.put("ssl.truststore.certificates", certificate.certificateText());
    if (mechanism.equals("OAUTHBEARER")) {
      properties.putAll(tokens.clientSettings(tokens.sign(TokenIssuer.claims(USERNAME))));
      return properties;
    }
    properties.put("sasl.mechanism", mechanism);
    properties.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
            .formatted(
                mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule",
                USERNAME,
                password));
    return properties;
  }

  /** Gives the user a password for SCRAM-SHA-256. */
  public void changeScramPassword(String password) throws Exception {
    try (Admin admin = Admin.create(Map.copyOf(properties("PLAIN", PASSWORD)))) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      USERNAME,
                      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096),
                      password)))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }
  }

  /** What the console responds to the user. */
  String console(String path) throws Exception {
    String login =
        Base64.getEncoder()
            .encodeToString((USERNAME + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + httpPort + path))
            .header("Authorization", "Basic " + login)
            .build();
    return HttpClient.newBuilder()
        .sslContext(trusting())
        .build()
        .send(request, HttpResponse.BodyHandlers.ofString())
        .body();
  }

  public String registryUrl() {
    return "https://127.0.0.1:" + httpPort + "/registry";
  }

  /** A PEM file with the node's certificate. */
  public Path authorities() throws Exception {
    return certificate.pemFile();
  }

  /** Trusts the node's certificate. */
  public SSLContext trusting() throws Exception {
    return certificate.trusted();
  }

  /** Where {@code security.protocol=SSL} is spoken. */
  public String sslServers() {
    return servers("SSL");
  }

  /** Where {@code security.protocol=SASL_SSL} is spoken. */
  public String saslSslServers() {
    return servers("SASL_SSL");
  }

  /** Where the certificate is one of another host. */
  String elsewhereServers() {
    return servers("ELSEWHERE");
  }

  SSLContext trustingElsewhere() throws Exception {
    return elsewhere.trusted();
  }

  private String servers(String listener) {
    return "127.0.0.1:" + node.port(listener);
  }

  @Override
  public void close() {
    node.close();
  }
}
