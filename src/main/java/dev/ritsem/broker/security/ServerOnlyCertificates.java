package dev.ritsem.broker.security;

import dev.ritsem.base.LetterCase;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;

/**
 * Certificates without the client usage, as public authorities issue them. Such an authority signs
 * for anyone, so its signature alone does not make a node: the certificate must be valid for the
 * host of a voter, or name a super user.
 *
 * @param voterHosts IPv6 addresses without brackets
 * @param isSuperUser by distinguished name
 */
public record ServerOnlyCertificates(List<String> voterHosts, Predicate<String> isSuperUser) {
  private static final String CLIENT_USAGE = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final Pattern IP_LITERAL = Pattern.compile("[0-9.]+|.*:.*");
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  static boolean isOne(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages != null && !usages.contains(CLIENT_USAGE) && !usages.contains(ANY_USAGE);
    } catch (CertificateParsingException e) {
      return true;
    }
  }

  /**
   * For a node that must show its certificate as a Kafka client; throws a {@link ConfigException}.
   */
  static void refuse(X509Certificate certificate) {
    if (isOne(certificate)) {
      throw new ConfigException(
          "the certificate lacks the extended key usage clientAuth, but the listener asks other nodes for their certificates (ssl.client.auth). Use a certificate with both usages, or SASL between the nodes");
    }
  }

  /** Throws a {@link ConfigException} if the certificate is one of these, and no node's. */
  public void requireNode(X509Certificate certificate) {
    String name = certificate.getSubjectX500Principal().getName();
    if (isOne(certificate) && !isSuperUser.test(name) && !namesAVoter(certificate)) {
      throw new ConfigException(
          "the certificate of %s lacks the extended key usage clientAuth, and is not valid for any of the voters' hosts %s. Add its principal to super.users on every node, or use a certificate with both usages"
              .formatted(name, voterHosts));
    }
  }

  private boolean namesAVoter(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .anyMatch(name -> voterHosts.stream().anyMatch(host -> covers(name, host)));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** RFC 6125, section 6.4. */
  private static boolean covers(List<?> alternativeName, String host) {
    String name = LetterCase.lower(String.valueOf(alternativeName.get(1)));
    if (IP_LITERAL.matcher(host).matches()) {
      return alternativeName.get(0).equals(IP_ADDRESS) && areSameAddress(name, host);
    }
    String lower = LetterCase.lower(host);
    return alternativeName.get(0).equals(DNS_NAME)
        && (name.equals(lower) || name.equals(lower.replaceFirst("^[^.]+\\.", "*.")));
  }

  /** Both are literals, so nothing is looked up. */
  private static boolean areSameAddress(String one, String other) {
    try {
      return InetAddress.getByName(one).equals(InetAddress.getByName(other));
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
