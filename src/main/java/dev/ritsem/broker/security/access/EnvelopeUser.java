package dev.ritsem.broker.security.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.wire.transport.ClientNetwork;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.jspecify.annotations.Nullable;

/** The user for whom a broker passes on what an Envelope request contains. */
public record EnvelopeUser(KafkaPrincipal principal, InetAddress address) {
  private static final KafkaPrincipalSerde PRINCIPALS =
      new DefaultKafkaPrincipalBuilder(null, null);

  /** Without an authorizer, any client can invent one, and an HTTP consumer keeps it. */
  private static final int PRINCIPAL_BYTES_MAX = 4_096;

  public static EnvelopeUser of(RequestAccess access) {
    return new EnvelopeUser(access.request().principal(), access.request().clientAddress());
  }

  /** The same as {@link RequestAccess#account}. */
  public String account() {
    Object user =
        principal.equals(KafkaPrincipal.ANONYMOUS) ? ClientNetwork.of(address) : principal;
    return ClientNames.account(user.toString());
  }

  /** Writes the user into a request. */
  public EnvelopeRequestData addTo(EnvelopeRequestData request) {
    return request
        .setRequestPrincipal(PRINCIPALS.serialize(principal))
        .setClientHostAddress(address.getAddress());
  }

  /**
   * Reads the user of a request; null if the sender has sent it for itself.
   *
   * @param sender must be a broker if the request is for another user
   * @throws WireException if it may not send it, or the user cannot be read
   */
  public static @Nullable EnvelopeUser in(EnvelopeRequestData request, RequestAccess sender) {
    if (request.requestPrincipal() != null) {
      sender.requireOnCluster(AclOperation.CLUSTER_ACTION);
      if (request.requestPrincipal().length > PRINCIPAL_BYTES_MAX) {
        throw new WireException(
            ErrorCode.INVALID_REQUEST,
            "A node passes on requests only for principals of up to %s bytes."
                .formatted(PRINCIPAL_BYTES_MAX));
      }
    }
    return namedIn(request);
  }

  /** Like {@link #in}, for a request that this broker has made. */
  // Kafka's generated readers throw a plain RuntimeException for malformed fields.
  public static @Nullable EnvelopeUser namedIn(EnvelopeRequestData request) {
    byte[] principal = request.requestPrincipal();
    if (principal == null) {
      return null;
    }
    try {
      return new EnvelopeUser(
          PRINCIPALS.deserialize(principal), InetAddress.getByAddress(request.clientHostAddress()));
    } catch (RuntimeException | UnknownHostException e) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "The envelope has no valid principal: " + e.getMessage());
    }
  }

  /**
   * What the user of a request may do.
   *
   * @param sender of the envelope, who must be a broker if it is for another user
   * @throws WireException if it may not send it, or the user cannot be read
   */
  public static RequestAccess access(EnvelopeRequestData request, RequestAccess sender) {
    EnvelopeUser user = in(request, sender);
    return user == null
        ? sender
        : new RequestAccess(
            new ForwardedUser(sender.request(), user.principal(), user.address()),
            sender.authorizer());
  }
}
