package dev.ritsem.broker.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/** Signs tokens for OAUTHBEARER, as the identity provider of an organisation does. */
public final class TokenIssuer {
  private static final String ISSUER = "https://issuer.example";
  private static final String AUDIENCE = "ritsem";
  private static final float LIFETIME_MINUTES = 10;

  /** Kafka's clients read tokens only from the URLs in it. */
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

  private final Path directory;
  private final RsaJsonWebKey key;

  public TokenIssuer(Path parent) throws JoseException, IOException {
    directory = Files.createTempDirectory(parent, "issuer");
    key = RsaJwkGenerator.generateJwk(2048);
    key.setKeyId("first");
    Files.writeString(directory.resolve("keys.json"), keys());
  }

  /** Gives its key a new ID, which a node learns only from a new key set. */
  void renameKey(String keyId) {
    key.setKeyId(keyId);
  }

  /** The key set by which its tokens are checked. */
  String keys() {
    return new JsonWebKeySet(key).toJson();
  }

  /** The settings of a node that accepts the tokens. */
  public Map<String, String> nodeSettings() {
    return Map.of(
        "sasl.oauthbearer.jwks.endpoint.url",
        directory.resolve("keys.json").toUri().toString(),
        "sasl.oauthbearer.expected.issuer",
        ISSUER,
        "sasl.oauthbearer.expected.audience",
        AUDIENCE);
  }

  /** The URL of a file with a token. */
  String fileWith(String token) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "client", ".jwt"), token)
        .toUri()
        .toString();
  }

  /** The settings of a client that finds its token in a file. */
  public Map<String, String> clientSettings(String token) throws IOException {
    String url = fileWith(token);
    System.setProperty(ALLOWED_URLS, System.getProperty(ALLOWED_URLS, "") + "," + url);
    return Map.of(
        "sasl.mechanism",
        "OAUTHBEARER",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
        "sasl.login.callback.handler.class",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
        "sasl.oauthbearer.token.endpoint.url",
        url);
  }

  /** Claims that a node accepts. */
  public static JwtClaims claims(String user) {
    JwtClaims claims = new JwtClaims();
    claims.setSubject(user);
    claims.setIssuer(ISSUER);
    claims.setAudience(List.of(AUDIENCE, "others"));
    claims.setIssuedAtToNow();
    claims.setExpirationTimeMinutesInTheFuture(LIFETIME_MINUTES);
    return claims;
  }

  /** A signed token. */
  public String sign(JwtClaims claims) throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key.getPrivateKey());
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
    return signature.getCompactSerialization();
  }
}
