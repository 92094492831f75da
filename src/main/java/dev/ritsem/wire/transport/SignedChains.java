package dev.ritsem.wire.transport;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Shows a trust manager only those intermediate certificates of a client that lead to a trusted
 * authority by their signatures. No other can be part of a valid path, and the JDK evaluates the
 * policies of a forged one before its signature, which can take seconds.
 */
final class SignedChains extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager trust;

  private SignedChains(X509ExtendedTrustManager trust) {
    this.trust = trust;
  }

  /** Leaves a manager of another provider as it is, because it may trust more than it names. */
  static TrustManager around(TrustManager trust) {
    return trust instanceof X509ExtendedTrustManager extended
            && trust.getClass().getModule().equals(TrustManager.class.getModule())
        ? new SignedChains(extended)
        : trust;
  }

  private X509Certificate[] signedPartOf(X509Certificate[] chain) {
    if (chain.length < 2) {
      return chain;
    }
    List<X509Certificate> intermediates = List.of(chain).subList(1, chain.length);
    List<X509Certificate> unsigned = new ArrayList<>(intermediates);
    Deque<X509Certificate> issuers = new ArrayDeque<>(List.of(trust.getAcceptedIssuers()));
    unsigned.removeAll(issuers);
    while (!issuers.isEmpty() && !unsigned.isEmpty()) {
      X509Certificate issuer = issuers.remove();
      List<X509Certificate> signed =
          unsigned.stream().filter(one -> isSignedBy(one, issuer)).toList();
      unsigned.removeAll(signed);
      signed.stream().filter(one -> one.getBasicConstraints() >= 0).forEach(issuers::add);
    }
    return Stream.concat(
            Stream.of(chain[0]), intermediates.stream().filter(one -> !unsigned.contains(one)))
        .toArray(X509Certificate[]::new);
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException signedByAnother) {
      return false;
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trust.checkClientTrusted(signedPartOf(chain), type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trust.checkClientTrusted(signedPartOf(chain), type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    trust.checkClientTrusted(signedPartOf(chain), type, engine);
  }

  /** A node also checks a client in this way, if that shows the certificate of a server. */
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    trust.checkServerTrusted(signedPartOf(chain), type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trust.checkServerTrusted(signedPartOf(chain), type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    trust.checkServerTrusted(signedPartOf(chain), type, engine);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trust.getAcceptedIssuers();
  }
}
