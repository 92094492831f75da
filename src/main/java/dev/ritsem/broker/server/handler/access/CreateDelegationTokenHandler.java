package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.protocol.WireIds;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/** Creates a delegation token (KIP-48), from version 3 on also for another user (KIP-373). */
public final class CreateDelegationTokenHandler
    implements RequestHandler<CreateDelegationTokenRequestData> {
  private final Controller controller;
  private final @Nullable TokenPasswords passwords;
  private final long maxLifetimeMs;
  private final long expiryMs;
  private final Clock clock;
  private final IdSource ids;

  /**
   * @param passwords null if the node has no secret for them
   * @param maxLifetimeMs of a token, with all renewals
   * @param expiryMs lifetime without a renewal
   */
  public CreateDelegationTokenHandler(
      Controller controller,
      @Nullable TokenPasswords passwords,
      long maxLifetimeMs,
      long expiryMs,
      Clock clock,
      IdSource ids) {
    this.controller = controller;
    this.passwords = passwords;
    this.maxLifetimeMs = maxLifetimeMs;
    this.expiryMs = expiryMs;
    this.clock = clock;
    this.ids = ids;
  }

  @Override
  public void handle(
      CreateDelegationTokenRequestData request, RequestContext context, Reply reply) {
    KafkaPrincipal requester = context.principal();
    String ownerName = request.ownerPrincipalName();
    KafkaPrincipal owner =
        ownerName == null || ownerName.isEmpty()
            ? requester
            : new KafkaPrincipal(
                Objects.requireNonNullElse(request.ownerPrincipalType(), ""), ownerName);
    CreateDelegationTokenResponseData response =
        CreateDelegationTokenResponse.prepareResponse(
                context.version(), 0, Errors.NONE, owner, requester)
            .data();
    ErrorCode error = check(request, owner, context);
    if (error != ErrorCode.NONE || passwords == null) {
      reply.send(response.setErrorCode(error.code()));
      return;
    }
    String tokenId = newTokenId();
    byte[] password = passwords.of(tokenId);
    long now = clock.nowMs();
    long lifetimeMs =
        request.maxLifetimeMs() > 0
            ? Math.min(maxLifetimeMs, request.maxLifetimeMs())
            : maxLifetimeMs;
    StoredToken token =
        new StoredToken(
            tokenId,
            TokenPasswords.hash(password),
            owner.toString(),
            requester.toString(),
            renewers(request),
            now,
            Clock.later(now, lifetimeMs),
            Clock.later(now, Math.min(lifetimeMs, expiryMs)));
    ResponseSender.sendWhenDone(
        context.access().asClientOf(controller).ask(new CreateDelegationToken(token)),
        expiry ->
            response
                .setTokenId(tokenId)
                .setHmac(password)
                .setIssueTimestampMs(token.issuedMs())
                .setExpiryTimestampMs(expiry)
                .setMaxTimestampMs(token.maxMs()),
        refusal -> response.setErrorCode(refusal.code()),
        reply);
  }

  /** Without a hyphen at the beginning, like Kafka's: command lines would take it for an option. */
  private String newTokenId() {
    String tokenId;
    do {
      UUID id = ids.nextUuid();
      tokenId = WireIds.uuid(id).toString();
    } while (tokenId.startsWith("-"));
    return tokenId;
  }

  private ErrorCode check(
      CreateDelegationTokenRequestData request, KafkaPrincipal owner, RequestContext context) {
    if (TokenAccess.isAnonymous(context) || owner.equals(KafkaPrincipal.ANONYMOUS)) {
      return ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    }
    if (owner.getPrincipalType().isEmpty()) {
      return ErrorCode.INVALID_PRINCIPAL_TYPE;
    }
    if (!owner.equals(context.principal())
        && !context
            .access()
            .allows(AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString())) {
      return ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
    }
    if (request.renewers().stream()
        .anyMatch(renewer -> !renewer.principalType().equals(KafkaPrincipal.USER_TYPE))) {
      return ErrorCode.INVALID_PRINCIPAL_TYPE;
    }
    if (owner.getName().length() > ClientNames.USER_CHARACTERS_MAX) {
      return ErrorCode.POLICY_VIOLATION;
    }
    return passwords == null ? ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED : ErrorCode.NONE;
  }

  private static List<String> renewers(CreateDelegationTokenRequestData request) {
    return request.renewers().stream()
        .map(renewer ->
            new KafkaPrincipal(renewer.principalType(), renewer.principalName()).toString())
        .toList();
  }
}
