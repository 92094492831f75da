package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.broker.security.TokenIssuer;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logging in at the console with a token of the identity provider that the listener trusts. */
@Tag("pre-merge")
class SingleSignOnTest {
  private final int port = FreePorts.next();
  private final String url = "http://localhost:" + port;

  @TempDir Path directory;
  private TokenIssuer issuer;
  private FakeIdentityProvider provider;

  @BeforeEach
  void startProvider() throws Exception {
    issuer = new TokenIssuer(directory);
    provider = new FakeIdentityProvider();
  }

  @AfterEach
  void stopProvider() {
    provider.close();
  }

  private StartedNode start(Map<String, String> signOn) {
    return StartedNode.withLogin(
        Map.of("bob", "secret"),
        Stream.of(
                issuer.nodeSettings(),
                signOn,
                Map.of(
                    "sasl.enabled.mechanisms",
                    "PLAIN,OAUTHBEARER",
                    "ritsem.http.address",
                    "localhost:" + port))
            .flatMap(settings -> settings.entrySet().stream())
            .map(Object::toString)
            .toArray(String[]::new));
  }

  @Test
  void aUserComesBackFromTheProviderToTheSameView() throws Exception {
    Optional<Path> program = Browser.find();
    assumeTrue(program.isPresent(), "there is no Chromium on this machine");
    try (StartedNode _ = start(provider.nodeSettings());
        Browser browser = Browser.start(program.orElseThrow(), directory.resolve("browser"))) {
      browser.resize(1_280, 860, false);
      provider.issue(new TokenIssuer(directory).sign(TokenIssuer.claims("ada")));
      browser.open(url + "/groups?search=b");
      browser.click("Log in with single sign-on");
      browser.awaitText("The node does not accept the token");
      browser.screenshot(Path.of("target", "screenshots", "sign-on.png"));

      provider.issue(issuer.sign(TokenIssuer.claims("ada")));
      browser.click("Log in with single sign-on");
      browser.awaitText("user ada");
      assertThat(browser.evaluate("location.href")).isEqualTo(url + "/groups?search=b");
      assertThat(browser.evaluate("sessionStorage.length")).isEqualTo("0");

      browser.click("Log out");
      browser.awaitText("Password");
      // Another site must not log the user in with a code of its own.
      browser.open(url + "/?code=the-code&state=foreign");
      browser.await(
          "location.search.includes('foreign') && document.body.innerText.includes('Password')",
          "true");
    }
  }

  @Test
  void onlyValidTokensAreAccepted() throws Exception {
    String valid = issuer.sign(TokenIssuer.claims("ada"));
    JwtClaims expired = TokenIssuer.claims("ada");
    expired.setExpirationTime(NumericDate.fromSeconds(1_000));
    JwtClaims forOthers = TokenIssuer.claims("ada");
    forOthers.setAudience("others");

    try (StartedNode _ = start(provider.nodeSettings())) {
      assertThat(me(valid).body()).contains("\"ada\"");
      for (String token :
          List.of(
              issuer.sign(expired),
              issuer.sign(forOthers),
              valid + "x",
              valid + ",user=root",
              "bob:secret")) {
        assertThat(me(token).statusCode()).isEqualTo(401);
      }
    }
    try (StartedNode _ = start(Map.of())) {
      assertThat(me(valid).statusCode()).as("without single sign-on").isEqualTo(401);
    }
  }

  @Test
  void aNodeDoesNotGuessWhichListenerChecksTheTokens() {
    Map<String, String> two = new HashMap<>(provider.nodeSettings());
    two.put("listeners", "INSIDE://localhost:0,CLIENTS://localhost:0,OTHERS://localhost:0");
    two.put(
        "listener.security.protocol.map",
        "INSIDE:PLAINTEXT,CLIENTS:SASL_PLAINTEXT,OTHERS:SASL_PLAINTEXT");
    two.put("listener.name.others.sasl.enabled.mechanisms", "OAUTHBEARER");
    assertThatThrownBy(() -> start(two).close())
        .hasMessageContaining("ritsem.http.oauth.listener.name");

    two.put("ritsem.http.oauth.listener.name", "others");
    start(two).close();

    two.remove("ritsem.http.oauth.token.endpoint.url");
    assertThatThrownBy(() -> start(two).close())
        .hasMessageContaining("ritsem.http.oauth.token.endpoint.url is required");
  }

  private HttpResponse<String> me(String token) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(URI.create(url + "/api/me"))
              .header("Authorization", "Bearer " + token)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
