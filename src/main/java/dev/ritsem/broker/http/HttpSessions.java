package dev.ritsem.broker.http;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The sessions of users who have logged in at the console. A session stands for the header
 * Authorization, which is checked again and again: so it ends when the user is removed or the
 * password changes. The header is kept encrypted, and only the browser's cookie has the key.
 * Thread-safe.
 */
final class HttpSessions {
  /** An open page counts as use. */
  static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(12);

  static final long LIFETIME_NANOS = TimeUnit.DAYS.toNanos(7);
  static final int OF_USER_MAX = 20;
  private static final int MAX = 1_000;

  /** A session counts once more for each so many characters of its header. */
  private static final int PLACE_CHARS = 2_048;

  /** A cookie is the id of the session, and behind it the key. */
  private static final int ID_BYTES = 16;

  private static final int COOKIE_BYTES = 32;
  private static final int TAG_BITS = 128;
  private static final String CIPHER = "AES/GCM/NoPadding";

  private final RandomGenerator random;
  private final Clock clock;

  private final SharedBudget<String> places = new SharedBudget<>(MAX, OF_USER_MAX);

  /** Guarded by this. */
  private final Map<String, Session> sessions = new HashMap<>();

  private static final class Session {
    private final byte[] authorization;
    private final SharedBudget<String>.Claim place;
    private final long begunNanos;
    private long usedNanos;

    private Session(byte[] authorization, SharedBudget<String>.Claim place, long nowNanos) {
      this.place = place;
      this.authorization = authorization;
      this.begunNanos = nowNanos;
      this.usedNanos = nowNanos;
    }

    private boolean isOver(long nowNanos) {
      return nowNanos - usedNanos >= IDLE_NANOS || nowNanos - begunNanos >= LIFETIME_NANOS;
    }
  }

  /**
   * @param random must be hard to predict
   */
  HttpSessions(RandomGenerator random, Clock clock) {
    this.random = random;
    this.clock = clock;
  }

  /**
   * Begins a session of a user whose password was right.
   *
   * @return the value of the cookie
   */
  synchronized String begin(KafkaPrincipal user, String authorization) {
    long now = clock.nanoTime();
    for (String id : List.copyOf(sessions.keySet())) {
      if (Objects.requireNonNull(sessions.get(id)).isOver(now)) {
        remove(id);
      }
    }
    byte[] cookie = new byte[COOKIE_BYTES];
    random.nextBytes(cookie);
    String id = idOf(cookie);
    sessions.put(
        id,
        new Session(
            crypt(Cipher.ENCRYPT_MODE, cookie, authorization.getBytes(StandardCharsets.UTF_8))
                .orElseThrow(),
            places.claim(
                user.toString(), 1 + authorization.length() / PLACE_CHARS, () -> remove(id)),
            now));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(cookie);
  }

  /** The header that the session of a cookie stands for; empty if there is none any more. */
  synchronized Optional<String> authorization(String cookie) {
    byte[] bytes = bytesOf(cookie);
    Session session = sessions.get(idOf(bytes));
    if (session == null || session.isOver(clock.nanoTime())) {
      return Optional.empty();
    }
    Optional<String> header =
        crypt(Cipher.DECRYPT_MODE, bytes, session.authorization)
            .map(plain -> new String(plain, StandardCharsets.UTF_8));
    if (header.isPresent()) {
      session.usedNanos = clock.nanoTime();
    }
    return header;
  }

  /** Ends the session of a cookie. */
  synchronized void end(String cookie) {
    if (authorization(cookie).isPresent()) {
      remove(idOf(bytesOf(cookie)));
    }
  }

  private void remove(String id) {
    Session session = sessions.remove(id);
    if (session != null) {
      session.place.release();
    }
  }

  private static byte[] bytesOf(String cookie) {
    try {
      return Arrays.copyOf(Base64.getUrlDecoder().decode(cookie), COOKIE_BYTES);
    } catch (IllegalArgumentException e) {
      // No session has this one.
      return new byte[COOKIE_BYTES];
    }
  }

  private static String idOf(byte[] cookie) {
    return Base64.getEncoder().encodeToString(Arrays.copyOf(cookie, ID_BYTES));
  }

  /** Empty if the key of the cookie is wrong. */
  private static Optional<byte[]> crypt(int mode, byte[] cookie, byte[] text) {
    try {
      Cipher cipher = Cipher.getInstance(CIPHER);
      // Each key encrypts only once, so it needs no random initialisation vector.
      cipher.init(
          mode,
          new SecretKeySpec(cookie, ID_BYTES, COOKIE_BYTES - ID_BYTES, "AES"),
          new GCMParameterSpec(TAG_BITS, new byte[12]));
      return Optional.of(cipher.doFinal(text));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }
}
