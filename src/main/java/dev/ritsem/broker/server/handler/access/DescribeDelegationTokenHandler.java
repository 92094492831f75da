package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationTokenRenewer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/**
 * Lists the delegation tokens that a client may see, with their passwords (KIP-48). Versions 1 to
 * 3.
 */
public final class DescribeDelegationTokenHandler
    implements RequestHandler<DescribeDelegationTokenRequestData> {
  private static final short FIRST_WITH_REQUESTER = 3;
  private static final long TOKEN_BYTES = 400;

  /** What a described principal and its encoding take beyond its name. */
  private static final long PRINCIPAL_BYTES = 150;

  private final ImagePublisher images;
  private final @Nullable TokenPasswords passwords;

  /**
   * @param passwords null if the node has no secret for them
   */
  public DescribeDelegationTokenHandler(ImagePublisher images, @Nullable TokenPasswords passwords) {
    this.images = images;
    this.passwords = passwords;
  }

  @Override
  public void handle(
      DescribeDelegationTokenRequestData request, RequestContext context, Reply reply) {
    DescribeDelegationTokenResponseData response = new DescribeDelegationTokenResponseData();
    ErrorCode error = TokenAccess.check(context, passwords);
    if (error != ErrorCode.NONE || passwords == null) {
      reply.send(response.setErrorCode(error.code()));
      return;
    }
    Set<String> owners =
        request.owners() == null
            ? null
            : request.owners().stream()
                .map(owner ->
                    new KafkaPrincipal(owner.principalType(), owner.principalName()).toString())
                .collect(Collectors.toCollection(HashSet::new));
    TokenPasswords known = passwords;
    List<StoredToken> tokens =
        DelegationTokensImage.of(images.current()).all().stream()
            .filter(
                token -> owners == null || TokenAccess.principals(token).anyMatch(owners::contains))
            .filter(token -> TokenAccess.mayDescribe(context, token))
            .toList();
    reply.hold(tokens.stream().mapToLong(DescribeDelegationTokenHandler::describedBytes).sum());
    reply.sendLazily(() ->
        response.setTokens(
            tokens.stream()
                .map(token -> described(token, known.of(token.id()), context.version()))
                .toList()));
  }

  private static long describedBytes(StoredToken token) {
    return TOKEN_BYTES
        + TokenAccess.principals(token)
            .mapToLong(name -> PRINCIPAL_BYTES + HeapSize.of(name))
            .sum();
  }

  private static DescribedDelegationToken described(
      StoredToken token, byte[] password, short version) {
    KafkaPrincipal owner = SecurityUtils.parseKafkaPrincipal(token.owner());
    DescribedDelegationToken described = new DescribedDelegationToken();
    if (version >= FIRST_WITH_REQUESTER) {
      KafkaPrincipal requester = SecurityUtils.parseKafkaPrincipal(token.requester());
      described
          .setTokenRequesterPrincipalType(requester.getPrincipalType())
          .setTokenRequesterPrincipalName(requester.getName());
    }
    return described
        .setPrincipalType(owner.getPrincipalType())
        .setPrincipalName(owner.getName())
        .setIssueTimestamp(token.issuedMs())
        .setExpiryTimestamp(token.expiryMs())
        .setMaxTimestamp(token.maxMs())
        .setTokenId(token.id())
        .setHmac(password)
        .setRenewers(
            token.renewers().stream()
                .map(SecurityUtils::parseKafkaPrincipal)
                .map(renewer ->
                    new DescribedDelegationTokenRenewer()
                        .setPrincipalType(renewer.getPrincipalType())
                        .setPrincipalName(renewer.getName()))
                .toList());
  }
}
