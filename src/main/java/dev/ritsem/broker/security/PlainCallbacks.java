package dev.ritsem.broker.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Checks the passwords of PLAIN: those in the settings, as Kafka does, and those of the users who
 * may also log in by SCRAM.
 */
final class PlainCallbacks extends PlainServerCallbackHandler {
  private final ScramCredentials credentials;
  private final List<ScramMechanism> mechanisms;

  /**
   * @param mechanisms by which the same clients may log in; empty if only users in the settings may
   *     use PLAIN
   */
  PlainCallbacks(ScramCredentials credentials, List<ScramMechanism> mechanisms) {
    this.credentials = credentials;
    this.mechanisms = List.copyOf(mechanisms);
  }

  /** A wrong password takes the same time for each name. */
  @Override
  protected boolean authenticate(String user, char[] password) throws IOException {
    if (super.authenticate(user, password)) {
      return true;
    }
    for (ScramMechanism mechanism : mechanisms) {
      ScramCredential credential = credentials.find(user, mechanism.mechanismName());
      if (credential != null && fits(credential, mechanism, new String(password))) {
        return true;
      }
    }
    return false;
  }

  /**
   * HMAC would use the hash of a longer key, too, but compute it anew for each iteration: an
   * unauthenticated client could keep a processor busy for seconds with one password.
   */
  private static byte[] shortened(
      byte[] password, ScramFormatter formatter, ScramMechanism mechanism) {
    int block = mechanism == ScramMechanism.SCRAM_SHA_256 ? 64 : 128;
    return password.length > block ? formatter.hash(password) : password;
  }

  private static boolean fits(
      ScramCredential credential, ScramMechanism mechanism, String password) {
    try {
      ScramFormatter formatter = new ScramFormatter(mechanism);
      byte[] salted =
          formatter.hi(
              shortened(ScramFormatter.normalize(password), formatter, mechanism),
              credential.salt(),
              credential.iterations());
      return MessageDigest.isEqual(
          formatter.storedKey(formatter.clientKey(salted)), credential.storedKey());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "this JVM does not support the algorithms of " + mechanism.mechanismName(), e);
    }
  }
}
