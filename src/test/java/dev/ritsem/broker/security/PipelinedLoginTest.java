package dev.ritsem.broker.security;

import static dev.ritsem.broker.security.TokenIssuer.claims;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.Background;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionSecurity;
import dev.ritsem.wire.transport.SaslLogin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients that send requests directly behind their login, without waiting for the response. */
@Timeout(120)
class PipelinedLoginTest {
  private static final int REQUESTS = 3;
  private static final String PASSWORD = "alice's secret";
  private static final String TOKEN_ID = "a token of alice";

  @TempDir private static Path directory;
  private static KerberosCenter center;
  private static TokenIssuer issuer;

  /** A way to log in, with the number of messages that the client sends. */
  private enum Login {
    PLAIN("PLAIN", 1),
    SCRAM("SCRAM-SHA-512", 2),
    DELEGATION_TOKEN("SCRAM-SHA-256", 2),
    OAUTH("OAUTHBEARER", 1),
    KERBEROS("GSSAPI", 2);

    private final String mechanism;
    private final int messages;

    Login(String mechanism, int messages) {
      this.mechanism = mechanism;
      this.messages = messages;
    }

    /** The settings of a broker that logs in as alice. */
    Settings settings() throws Exception {
      Map<String, String> settings = new HashMap<>();
      settings.put("sasl.mechanism.inter.broker.protocol", mechanism);
      settings.put("sasl.kerberos.service.name", "kafka");
      settings.put(
          "listener.name.inside.%s.sasl.jaas.config".formatted(mechanism.toLowerCase(Locale.ROOT)),
          switch (this) {
            case PLAIN -> module("plain.PlainLoginModule", "alice", "");
            case SCRAM -> module("scram.ScramLoginModule", "alice", "");
            case DELEGATION_TOKEN -> module("scram.ScramLoginModule", TOKEN_ID, " tokenauth=true");
            case OAUTH ->
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;";
            case KERBEROS -> center.login("alice");
          });
      if (this == OAUTH) {
        settings.put(
            "sasl.login.callback.handler.class", OAuthBearerLoginCallbackHandler.class.getName());
        settings.put(
            "sasl.oauthbearer.token.endpoint.url", issuer.fileWith(issuer.sign(claims("alice"))));
      }
      return NodeSettings.of(settings);
    }

    private static String module(String type, String user, String more) {
      return "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\"%s;"
          .formatted(type, user, PASSWORD, more);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    center = KerberosCenter.start(directory, "alice");
    issuer = new TokenIssuer(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    center.stop();
  }

  /** The thread has checked the credentials before the event loop looks at the next request. */
  @ParameterizedTest
  @EnumSource
  void areKnownWhenAnotherThreadChecksTheirCredentials(Login login) throws Exception {
    assertRequestsAreOfAlice(login, task -> Background.run(task).join());
  }

  @ParameterizedTest
  @EnumSource
  void areKnownWhenTheEventLoopChecksTheirCredentials(Login login) throws Exception {
    assertRequestsAreOfAlice(login, Runnable::run);
  }

  private static void assertRequestsAreOfAlice(Login login, Executor checks) throws Exception {
    Clients seen = new Clients();
    try (LoginServer server = server(checks, seen);
        SaslLogin client = login(login.settings());
        RawClient socket = server.connect()) {
      PipeliningClient pipelining = new PipeliningClient(socket, login.messages);
      ConnectionSecurity.PLAINTEXT
          .withSasl(client)
          .authenticate(pipelining::send, new BrokerAddress(1, "localhost", 9092))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      for (int i = 0; i < REQUESTS; i++) {
        assertThat(socket.receive(ApiKeys.METADATA, 9).body()).isNotNull();
      }
    }
    assertThat(seen.clients).hasSize(REQUESTS).containsOnly("User:alice with quotas");
  }

  private static SaslLogin login(Settings settings) {
    BrokerLogin login = BrokerLogin.of(settings, LoginServer.LISTENER);
    return new SaslLogin(login.mechanism(), login.context(), login.configs());
  }

  private static LoginServer server(Executor checks, Clients seen) throws Exception {
    Map<String, String> sasl = new HashMap<>(issuer.nodeSettings());
    sasl.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI");
    sasl.put("sasl.kerberos.service.name", "kafka");
    sasl.put("listener.name.inside.gssapi.sasl.jaas.config", center.login(KerberosCenter.NODE));
    sasl.put(
        "listener.name.inside.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"%s\";"
            .formatted(PASSWORD));
    return new LoginServer(sasl, new AliceOnly(), SystemClock.INSTANCE, 1, checks, seen);
  }

  /** Sends requests in one write with the last message of its login. */
  private static final class PipeliningClient {
    private final RawClient socket;
    private int messagesLeft;

    PipeliningClient(RawClient socket, int messages) {
      this.socket = socket;
      this.messagesLeft = messages;
    }

    CompletableFuture<ApiMessage> send(ApiKeys api, ApiMessage request) {
      try {
        if (api != ApiKeys.SASL_AUTHENTICATE || --messagesLeft > 0) {
          return CompletableFuture.completedFuture(socket.ask(api, 1, request));
        }
        ByteBuffer all = ByteBuffer.allocate(64 * 1024);
        all.put(RequestEncoder.encode(api, (short) 1, 1, "pipelining", request));
        for (int i = 0; i < REQUESTS; i++) {
          all.put(
              RequestEncoder.encode(
                  ApiKeys.METADATA, (short) 9, 2 + i, "pipelining", new MetadataRequestData()));
        }
        socket.sendBytes(all.flip());
        return CompletableFuture.completedFuture(socket.receive(api, 1).body());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Answers requests and notes whose they are. */
  private static final class Clients implements RequestHandler<MetadataRequestData> {
    private final Queue<String> clients = new ConcurrentLinkedQueue<>();

    @Override
    public void handle(MetadataRequestData request, RequestContext context, Reply reply) {
      clients.add(
          context.principal()
              + (context.connection().quota() == null ? " without quotas" : " with quotas"));
      reply.send(new MetadataResponseData());
    }
  }

  /** Knows one user and one token, with the same password. */
  private static final class AliceOnly implements ScramCredentials {
    @Override
    public @Nullable ScramCredential find(String user, String mechanism) {
      return user.equals("alice") ? credential(mechanism) : null;
    }

    @Override
    public @Nullable TokenCredential findToken(String tokenId, String mechanism) {
      return tokenId.equals(TOKEN_ID)
          ? new TokenCredential("alice", Long.MAX_VALUE, credential(mechanism))
          : null;
    }

    private static ScramCredential credential(String mechanism) {
      try {
        return new ScramFormatter(ScramMechanism.forMechanismName(mechanism))
            .generateCredential(PASSWORD, 4_096);
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
