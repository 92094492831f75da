package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.security.TestCertificate;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server of a node whose listener demands TLS and passwords. */
@Tag("pre-merge")
class HttpLoginTest {
  private static final long LIMIT_S = 60;

  /** A user whose password is looked up until the test lets it end. */
  private static final String SLOW = "slow";

  /** Begins the names of users that do not exist. */
  private static final String UNKNOWN_USER = "unknown";

  private static TestCertificate certificate;
  private static ScramCredential credential;

  private final CountDownLatch begun = new CountDownLatch(1);
  private final CountDownLatch end = new CountDownLatch(1);
  private final ManualClock clock = new ManualClock(0);
  private final AtomicInteger unknownUsersChecked = new AtomicInteger();
  private volatile boolean samExists = true;
  private HttpServer server;
  private URI url;
  private SSLContext trusting;
  private HttpClient client;

  @BeforeAll
  static void makeKeys(@TempDir Path directory) throws Exception {
    certificate = TestCertificate.make(directory, "CN=node", "dns:localhost");
    credential =
        new ScramFormatter(ScramMechanism.SCRAM_SHA_256).generateCredential("ß secret", 4_096);
  }

  @BeforeEach
  void start() throws Exception {
    startWith(Map.of());
  }

  private void startWith(Map<String, String> more) throws Exception {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "listeners", "INSIDE://localhost:0,READERS://localhost:0,OUTSIDE://localhost:0",
                "listener.security.protocol.map", "INSIDE:PLAINTEXT,READERS:SSL,OUTSIDE:SASL_SSL",
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", certificate.pemFile().toString(),
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                "listener.name.outside.plain.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required"
                        + " user_paula=\"plain secret\";"));
    all.putAll(more);
    Settings settings = NodeSettings.of(all);
    server =
        new HttpServer(
            new HttpAddress("localhost", 0),
            List.of(
                HttpRoute.get("/who", "The user.")
                    .answer(call -> HttpReply.json(call.access().request().principal().toString())),
                HttpRoute.change(HttpMethod.POST, "/who", "The user.", 1_000)
                    .answer(call -> HttpReply.json(call.json())),
                HttpRoute.get("/slow", "Holds its worker.")
                    .answer(call -> {
                      begun.countDown();
                      await(end);
                      return HttpReply.json("slow");
                    }),
                HttpRoute.get("/open", "").forEveryone().answer(call -> HttpReply.json("open"))),
            HttpLogin.of(
                settings,
                (user, mechanism) -> {
                  if (user.equals(SLOW)) {
                    begun.countDown();
                    await(end);
                  }
                  if (user.startsWith(UNKNOWN_USER)) {
                    unknownUsersChecked.incrementAndGet();
                  }
                  return user.equals("sam") && samExists && mechanism.equals("SCRAM-SHA-256")
                      ? credential
                      : null;
                },
                clock),
            new HttpSites(Set.of(), Set.of()),
            0,
            null,
            new MemoryBudget(Runtime.getRuntime().maxMemory() / 16),
            clock,
            new SecureRandom());
    url = URI.create(server.start().orElseThrow());
    trusting = trusting();
    client = HttpClient.newBuilder().sslContext(trusting).build();
  }

  private static SSLContext trusting() throws Exception {
    KeyStore trusted =
        KeyStore.getInstance(
            certificate.trustStore().toFile(), TestCertificate.PASSWORD.toCharArray());
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @AfterEach
  void stop() {
    end.countDown();
    server.stop().toCompletableFuture().join();
  }

  @Test
  void usersOfEveryPasswordMechanismLogIn() throws Exception {
    assertThat(get("/who", "sam", "ß secret").body()).isEqualTo("\"User:sam\"");
    assertThat(get("/who", "paula", "plain secret").body()).isEqualTo("\"User:paula\"");
  }

  @Test
  void othersMustAuthenticate() throws Exception {
    HttpResponse<String> asked = get("/who", "sam", "another");

    assertThat(asked.statusCode()).isEqualTo(401);
    assertThat(asked.headers().firstValue("WWW-Authenticate").orElse("")).startsWith("Basic");
    assertThat(get("/who", "nobody", "ß secret").statusCode()).isEqualTo(401);
    assertThat(send(HttpRequest.newBuilder(url.resolve("/who"))).statusCode()).isEqualTo(401);
    assertThat(send(HttpRequest.newBuilder(url.resolve("/open"))).body()).isEqualTo("\"open\"");
  }

  /** Names a client after its connection. */
  public static final class ByConnection extends DefaultKafkaPrincipalBuilder {
    public ByConnection() {
      super(null, null);
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      boolean hasTls = ((SaslAuthenticationContext) context).sslSession().isPresent();
      return new KafkaPrincipal(hasTls ? "Tls" : "Clear", context.clientAddress().getHostAddress());
    }
  }

  @Test
  void thePrincipalBuilderSeesTheConnectionOfEachClient() throws Exception {
    Settings settings =
        NodeSettings.of(
            Map.of(
                "listeners", "SASL_SSL://localhost:0",
                "ssl.keystore.type", "PEM",
                "ssl.keystore.location", certificate.pemFile().toString(),
                "sasl.enabled.mechanisms", "SCRAM-SHA-256",
                "principal.builder.class", ByConnection.class.getName()));
    String header =
        request("/who", "sam", "ß secret")
            .build()
            .headers()
            .firstValue("Authorization")
            .orElseThrow();
    SSLSession tls = trusting.createSSLEngine().getSession();

    try (HttpLogin login = HttpLogin.of(settings, (user, mechanism) -> credential, clock)) {
      assertThat(
              List.of(
                  login.principal(header, tls, InetAddress.getByAddress(new byte[] {10, 0, 0, 1})),
                  login.principal(header, tls, InetAddress.getByAddress(new byte[] {10, 0, 0, 2}))))
          .map(principal -> principal.orElseThrow().toString())
          .containsExactly("Tls:10.0.0.1", "Tls:10.0.0.2");
    }
  }

  /** A parsed chain can take over 1 MB. */
  @Test
  void aRememberedLoginKeepsNoCertificates() throws Exception {
    Settings settings =
        NodeSettings.of(
            Map.of(
                "listeners", "SASL_PLAINTEXT://localhost:0",
                "sasl.enabled.mechanisms", "SCRAM-SHA-256"));
    String header =
        "Basic "
            + Base64.getEncoder().encodeToString("sam:ß secret".getBytes(StandardCharsets.UTF_8));
    InetAddress address = InetAddress.getLoopbackAddress();
    List<WeakReference<Certificate>> shown = new ArrayList<>();

    try (HttpLogin login = HttpLogin.of(settings, (user, mechanism) -> credential, clock)) {
      assertThat(login.principal(header, sessionWith("one", shown), address)).isPresent();
      System.gc();

      assertThat(shown).isNotEmpty().allMatch(one -> one.refersTo(null));
      assertThat(login.remembered(header, sessionWith("one", shown), address)).isPresent();
      assertThat(login.remembered(header, sessionWith("other", shown), address)).isEmpty();
    }
  }

  private static SSLSession sessionWith(String encoding, List<WeakReference<Certificate>> shown) {
    Certificate peer =
        new Certificate("X.509") {
          @Override
          public byte[] getEncoded() {
            return encoding.getBytes(StandardCharsets.UTF_8);
          }

          @Override
          public void verify(PublicKey key) {}

          @Override
          public void verify(PublicKey key, String provider) {}

          @Override
          public PublicKey getPublicKey() {
            throw new UnsupportedOperationException();
          }

          @Override
          public String toString() {
            return encoding;
          }
        };
    shown.add(new WeakReference<>(peer));
    return (SSLSession)
        Proxy.newProxyInstance(
            HttpLoginTest.class.getClassLoader(),
            new Class<?>[] {SSLSession.class},
            (session, method, arguments) -> new Certificate[] {peer});
  }

  /** So unauthenticated clients cannot fill the memory with bodies. */
  @Test
  void aBodyIsReceivedOnlyFromAUser() throws Exception {
    try (Socket anonymous = trusting.getSocketFactory().createSocket("localhost", url.getPort())) {
      anonymous.setSoTimeout((int) TimeUnit.SECONDS.toMillis(LIMIT_S));
      anonymous
          .getOutputStream()
          .write(
              "POST /who HTTP/1.1\r\nHost: localhost\r\nContent-Length: 900\r\n\r\n"
                  .getBytes(StandardCharsets.UTF_8));
      assertThat(new String(anonymous.getInputStream().readNBytes(12), StandardCharsets.UTF_8))
          .as("the response comes before the body")
          .isEqualTo("HTTP/1.1 401");
    }
    HttpRequest.Builder user =
        request("/who", "sam", "ß secret").POST(HttpRequest.BodyPublishers.ofString("[1]"));
    assertThat(send(user).body()).isEqualTo("[1]");
  }

  @Test
  void aSessionStandsForThePasswordUntilTheUserLogsOut() throws Exception {
    HttpResponse<String> begun = post("/login", "sam", "ß secret");
    String set = begun.headers().firstValue("Set-Cookie").orElseThrow();
    assertThat(set).contains("; Path=/", "; Secure", "; HTTPOnly", "; SameSite=Strict");
    String cookie = set.substring(0, set.indexOf(';'));
    assertThat(withCookie("/who", cookie).body()).isEqualTo("\"User:sam\"");

    HttpResponse<String> ended =
        send(
            HttpRequest.newBuilder(url.resolve("/logout"))
                .header("Cookie", cookie)
                .POST(HttpRequest.BodyPublishers.noBody()));

    assertThat(ended.headers().firstValue("Set-Cookie").orElse("")).contains("Max-Age=0");
    assertThat(withCookie("/who", cookie).statusCode()).isEqualTo(401);
  }

  @Test
  void aSessionEndsWithItsUser() throws Exception {
    String set = post("/login", "sam", "ß secret").headers().firstValue("Set-Cookie").orElseThrow();
    String cookie = set.substring(0, set.indexOf(';'));

    samExists = false;
    clock.advanceMs(TimeUnit.MINUTES.toMillis(1));

    assertThat(withCookie("/who", cookie).statusCode()).isEqualTo(401);
  }

  @Test
  void aWrongPasswordBeginsNoSessionAndPagesAskForItThemselves() throws Exception {
    assertThat(post("/login", "sam", "another").statusCode()).isEqualTo(401);
    assertThat(post("/login", "sam", "another").headers().firstValue("Set-Cookie")).isEmpty();

    HttpResponse<String> page =
        send(HttpRequest.newBuilder(url.resolve("/who")).header("Sec-Fetch-Mode", "cors"));

    assertThat(page.statusCode()).isEqualTo(401);
    assertThat(page.headers().firstValue("WWW-Authenticate").orElse(""))
        .as("browsers show their own dialogue for Basic")
        .doesNotContain("Basic");
  }

  @Test
  void unauthenticatedClientsCloseNoConnectionOfAUser() throws Exception {
    String request =
        "GET /who HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic %s\r\n\r\n"
            .formatted(
                Base64.getEncoder()
                    .encodeToString("paula:plain secret".getBytes(StandardCharsets.UTF_8)));
    List<Socket> unauthenticated = new ArrayList<>();
    try (Socket user = trusting.getSocketFactory().createSocket("localhost", url.getPort())) {
      user.setSoTimeout((int) TimeUnit.SECONDS.toMillis(LIMIT_S));
      assertThat(exchange(user, request)).contains("User:paula");
      for (int i = 0; i < 1_000; i++) {
        unauthenticated.add(new Socket("localhost", url.getPort()));
      }
      unauthenticated.get(0).setSoTimeout((int) TimeUnit.SECONDS.toMillis(LIMIT_S));
      assertThat(unauthenticated.get(0).getInputStream().read()).as("closed").isEqualTo(-1);

      assertThat(exchange(user, request)).contains("User:paula");
    } finally {
      for (Socket anonymous : unauthenticated) {
        anonymous.close();
      }
    }
  }

  @Test
  void passwordsOfClientsThatHaveGoneAreNotChecked() throws Exception {
    var _ =
        client.sendAsync(
            request("/who", SLOW, "secret").build(), HttpResponse.BodyHandlers.ofString());
    assertThat(begun.await(LIMIT_S, TimeUnit.SECONDS)).isTrue();
    for (int i = 0; i < 400; i++) {
      String login =
          Base64.getEncoder()
              .encodeToString((UNKNOWN_USER + i + ":guess").getBytes(StandardCharsets.UTF_8));
      try (Socket anonymous =
          trusting.getSocketFactory().createSocket("localhost", url.getPort())) {
        anonymous
            .getOutputStream()
            .write(
                "GET /who HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic %s\r\n\r\n"
                    .formatted(login)
                    .getBytes(StandardCharsets.UTF_8));
      }
    }
    end.countDown();

    assertThat(get("/who", "sam", "ß secret").statusCode()).isEqualTo(200);
    assertThat(unknownUsersChecked).as("only those that stay").hasValueLessThan(200);
  }

  /** Sends a request, and returns its response up to the end of the short body. */
  private static String exchange(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    StringBuilder response = new StringBuilder();
    int next = socket.getInputStream().read();
    while (next >= 0 && !response.toString().endsWith("\r\n\r\n\"User:paula")) {
      response.append((char) next);
      next = socket.getInputStream().read();
    }
    return response.toString();
  }

  private HttpResponse<String> post(String path, String user, String password) throws Exception {
    return send(request(path, user, password).POST(HttpRequest.BodyPublishers.noBody()));
  }

  private HttpResponse<String> withCookie(String path, String cookie) throws Exception {
    return send(HttpRequest.newBuilder(url.resolve(path)).header("Cookie", cookie));
  }

  @Test
  void aProbeDoesNotWaitForACheckOfAPassword() throws Exception {
    CompletableFuture<HttpResponse<String>> checked =
        client.sendAsync(
            request("/who", SLOW, "secret").build(), HttpResponse.BodyHandlers.ofString());
    assertThat(begun.await(LIMIT_S, TimeUnit.SECONDS)).isTrue();

    HttpRequest.Builder probe =
        HttpRequest.newBuilder(url.resolve("/open")).timeout(Duration.ofSeconds(LIMIT_S));
    assertThat(send(probe).body()).isEqualTo("\"open\"");

    end.countDown();
    assertThat(checked.get(LIMIT_S, TimeUnit.SECONDS).statusCode()).isEqualTo(401);
  }

  @Test
  void aUserLeavesAWorkerToTheOthers() throws Exception {
    for (int i = 0; i < HttpServer.WORKERS; i++) {
      var _ =
          client.sendAsync(
              request("/slow", "paula", "plain secret").build(),
              HttpResponse.BodyHandlers.ofString());
    }
    assertThat(begun.await(LIMIT_S, TimeUnit.SECONDS)).isTrue();

    assertThat(get("/who", "sam", "ß secret").statusCode()).isEqualTo(200);
  }

  @Test
  void usersWhoseLoginsAreRememberedTakeTurns() {
    HttpLogin login =
        HttpLogin.of(
            NodeSettings.of(
                Map.of(
                    "listeners",
                    "SASL_PLAINTEXT://localhost:0",
                    "sasl.enabled.mechanisms",
                    "SCRAM-SHA-256")),
            (user, mechanism) -> credential,
            clock);
    Queue<Runnable> thread = new ArrayDeque<>();
    HttpUsers users =
        new HttpUsers(
            login,
            new HttpSessions(new SecureRandom(), clock),
            new FairExecutor(Runnable::run, 1),
            FairExecutor.inOrder(thread::add, 1),
            0);
    assertThat(logIn(users, "ada")).isCompleted();
    assertThat(logIn(users, "bob")).isCompleted();

    for (int i = 0; i < 10; i++) {
      assertThat(logIn(users, "ada")).isNotDone();
    }
    CompletionStage<?> other = logIn(users, "bob");
    thread.remove().run();
    thread.remove().run();

    assertThat(other).isCompleted();
    login.close();
  }

  private static CompletionStage<?> logIn(HttpUsers users, String user) {
    String pair =
        Base64.getEncoder().encodeToString((user + ":ß secret").getBytes(StandardCharsets.UTF_8));
    HttpCredentials visitor =
        new HttpCredentials(InetAddress.getLoopbackAddress(), "Basic " + pair, null, false, null);
    return users.user(visitor, users.placeFor(visitor));
  }

  @Test
  void aBrowserThatTriesHttpIsSentToHttps() throws Exception {
    URI clear = URI.create("http://localhost:" + url.getPort() + "/who?a=b");

    HttpResponse<String> moved = send(HttpRequest.newBuilder(clear));

    assertThat(moved.statusCode()).isEqualTo(308);
    assertThat(moved.headers().firstValue("Location"))
        .contains("https://localhost:" + url.getPort() + "/who?a=b");
  }

  /** The JDK's engine would renegotiate any number of times. */
  @Test
  void aClientThatRenegotiatesIsDisconnected() throws Exception {
    server.stop().toCompletableFuture().join();
    startWith(Map.of("ssl.provider", "SunJSSE"));
    try (SSLSocket once = connectWithTls12();
        SSLSocket twice = connectWithTls12()) {
      assertThat(firstByteOfResponse(once)).isEqualTo('H');
      assertThatThrownBy(
              () -> {
                twice.startHandshake();
                firstByteOfResponse(twice);
              })
          .isInstanceOf(IOException.class);
    }
    assertThat(get("/who", "paula", "plain secret").statusCode()).isEqualTo(200);
  }

  private SSLSocket connectWithTls12() throws IOException {
    SSLSocket socket =
        (SSLSocket) trusting.getSocketFactory().createSocket(url.getHost(), url.getPort());
    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
    socket.startHandshake();
    return socket;
  }

  private static char firstByteOfResponse(SSLSocket socket) throws IOException {
    socket
        .getOutputStream()
        .write("GET /who HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
    return (char) new DataInputStream(socket.getInputStream()).readByte();
  }

  private HttpResponse<String> get(String path, String user, String password) throws Exception {
    return send(request(path, user, password));
  }

  private HttpRequest.Builder request(String path, String user, String password) {
    String pair = user + ":" + password;
    return HttpRequest.newBuilder(url.resolve(path))
        .header(
            "Authorization",
            "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
