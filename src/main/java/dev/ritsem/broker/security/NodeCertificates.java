package dev.ritsem.broker.security;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.security.access.AccessSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Which certificates of the trusted authority are those of nodes. Where clients have certificates
 * too, an authority alone would let each of them join the cluster. Thread-safe.
 */
public final class NodeCertificates {
  private final String own;
  private final boolean all;
  private final Set<String> superUsers;
  private final SslPrincipalMapper names;

  /**
   * By the settings of a listener.
   *
   * @param identifiesClients whether clients, of any listener, are known by their certificates
   * @param own the name in this node's certificate, which is good for every node
   */
  public NodeCertificates(
      Settings settings, String listener, boolean identifiesClients, String own) {
    Map<String, Object> configs = ListenerConfigs.of(settings, ListenerName.normalised(listener));
    this.own = own;
    this.all = !identifiesClients || !AccessSettings.isControlled(settings);
    this.superUsers = AccessSettings.superUsers(settings);
    this.names =
        SslPrincipalMapper.fromRules(
            String.valueOf(configs.get(BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG)));
  }

  /**
   * Whether a listener requests certificates of its clients. With SASL only its own setting counts.
   */
  public static boolean areRequestedAt(Settings settings, String listener, String protocol) {
    boolean hasOwn = settings.isGiven(TlsSettings.CLIENT_AUTH.forListener(listener));
    return (protocol.equals("SSL") || (protocol.equals("SASL_SSL") && hasOwn))
        && !"none".equalsIgnoreCase(settings.get(TlsSettings.CLIENT_AUTH, listener));
  }

  /** Whether a certificate with this distinguished name belongs to a node. */
  public boolean include(String name) {
    return all || name.equals(own) || isSuperUser(name);
  }

  /** Whether {@code super.users} lists the principal of a distinguished name. */
  public boolean isSuperUser(String name) {
    return superUsers.contains(principal(name));
  }

  private String principal(String name) {
    try {
      return KafkaPrincipal.USER_TYPE + ":" + names.getName(name);
    } catch (IOException e) {
      // No principal mapping rule matches: the certificate has no principal.
      return "";
    }
  }
}
