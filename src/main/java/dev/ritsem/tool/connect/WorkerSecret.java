package dev.ritsem.tool.connect;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The workers' password, and the challenge by which a worker proves that it knows it. */
final class WorkerSecret {
  /** The query parameter that asks for a proof. */
  static final String CHALLENGE = "ritsem-challenge";

  /** The response header that carries the proof. */
  static final String PROOF = "Ritsem-Proof";

  private static final String ALGORITHM = "HmacSHA256";
  private static final int CHALLENGE_BYTES = 16;

  private final SecureRandom random = new SecureRandom();
  private final String password;

  WorkerSecret(Map<String, ?> settings) {
    password =
        Objects.requireNonNull(settings.get(WorkerCredentials.SETTING), WorkerCredentials.SETTING)
            .toString();
  }

  /** The value of the Authorization header. */
  String authorization() {
    return "Basic "
        + Base64.getEncoder().encodeToString(bytes(WorkerCredentials.USER + ":" + password));
  }

  /**
   * Whether the server of a URL knows the password.
   *
   * @param get sends a GET request and returns the response headers
   */
  boolean isKnownAt(URI url, Function<URI, Map<String, String>> get) {
    if (url.getHost() == null) {
      return false;
    }
    byte[] nonce = new byte[CHALLENGE_BYTES];
    random.nextBytes(nonce);
    String challenge = HexFormat.of().formatHex(nonce);
    Map<String, String> headers = get.apply(url.resolve("/?" + CHALLENGE + "=" + challenge));
    return matches(proof(url.getRawAuthority(), challenge), headers.get(PROOF));
  }

  /**
   * Covers the address, so that an impostor cannot relay the challenge to a real worker. The prefix
   * keeps it apart from SCRAM, which uses the same password as an HMAC key.
   */
  String proof(String address, String challenge) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(bytes(password), ALGORITHM));
      return HexFormat.of().formatHex(mac.doFinal(bytes(PROOF + " " + address + " " + challenge)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + ALGORITHM, e);
    }
  }

  /** Compares in constant time. */
  static boolean matches(String expected, @Nullable String actual) {
    return actual != null && MessageDigest.isEqual(bytes(expected), bytes(actual));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
