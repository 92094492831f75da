package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.server.RequestContext;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** Which clients may use the APIs of delegation tokens, and see which tokens. */
final class TokenAccess {
  private TokenAccess() {}

  /**
   * The error with which a client's requests for tokens are rejected, or NONE. A client that has
   * authenticated with a token may not manage tokens.
   *
   * @param passwords null if the node has no secret for tokens
   */
  static ErrorCode check(RequestContext context, @Nullable TokenPasswords passwords) {
    if (isAnonymous(context)) {
      return ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    }
    return passwords == null ? ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED : ErrorCode.NONE;
  }

  /** The expiry time in the response to a refused request, as Kafka's. */
  static long expiryMs(ErrorCode refusal) {
    return refusal == ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED ? -1 : 0;
  }

  /** Whether the client has not proved by itself who it is. ANONYMOUS is no user's name. */
  static boolean isAnonymous(RequestContext context) {
    return context.principal().tokenAuthenticated()
        || context.securityProtocol() == SecurityProtocol.PLAINTEXT
        || context.principal().equals(KafkaPrincipal.ANONYMOUS);
  }

  /** The owner, the requester and the renewers. */
  static Stream<String> principals(StoredToken token) {
    return Stream.concat(Stream.of(token.owner(), token.requester()), token.renewers().stream());
  }

  /** Whether a client may see a token, with its password. */
  static boolean mayDescribe(RequestContext context, StoredToken token) {
    return principals(token).anyMatch(context.principal().toString()::equals)
        || context
            .access()
            .allowsQuietly(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.id())
        || context
            .access()
            .allowsQuietly(AclOperation.DESCRIBE_TOKENS, ResourceType.USER, token.owner());
  }
}
