package dev.ritsem.broker.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/**
 * Whether a server can use a key store. With a wrong one every handshake would fail, and clients
 * would not learn why.
 */
final class KeyStoreCheck {
  /** Algorithms of keys, and signatures made with them; keys of other kinds are not compared. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  private static final byte[] TEXT = "ritsem".getBytes(StandardCharsets.US_ASCII);

  private KeyStoreCheck() {}

  /**
   * Checks that there is a private key, and that it belongs to its certificate.
   *
   * @param keys null if there is none
   * @param password of the keys; null for none
   * @throws ConfigException if the key store cannot be used
   */
  static void run(@Nullable KeyStore keys, char @Nullable [] password) {
    if (keys == null) {
      throw new ConfigException(
          "no key store is configured; set %s, or %s and %s"
              .formatted(
                  SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG,
                  SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
                  SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG));
    }
    boolean found = false;
    try {
      for (String alias : Collections.list(keys.aliases())) {
        if (keys.isKeyEntry(alias)) {
          found = true;
          requirePair(keys.getKey(alias, password), keys.getCertificate(alias));
        }
      }
    } catch (GeneralSecurityException e) {
      throw new KafkaException("the key store cannot be read", e);
    }
    if (!found) {
      throw new ConfigException("the key store has no private key, only certificates");
    }
  }

  private static void requirePair(Key key, Certificate certificate)
      throws GeneralSecurityException {
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    if (algorithm == null || !(key instanceof PrivateKey own)) {
      return;
    }
    boolean fits = key.getAlgorithm().equals(certificate.getPublicKey().getAlgorithm());
    if (fits) {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(own);
      signature.update(TEXT);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(TEXT);
      fits = signature.verify(signed);
    }
    if (!fits) {
      throw new ConfigException(
          ("the private key does not match the certificate%s; the server certificate must be"
                  + " first in the chain")
              .formatted(
                  certificate instanceof X509Certificate x509
                      ? " of " + x509.getSubjectX500Principal().getName()
                      : ""));
    }
  }
}
