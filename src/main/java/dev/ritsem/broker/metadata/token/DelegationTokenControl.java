package dev.ritsem.broker.metadata.token;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenRemoved;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenSet;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.ChangeTokenExpiry;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.RemoveExpiredTokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The controller's decisions about delegation tokens. */
public final class DelegationTokenControl implements SubjectControl {
  /** Expired tokens that one request removes. */
  private static final int REMOVED_MAX = 1_000;

  /** Every user may create tokens, and all nodes keep them in memory. */
  static final int OF_REQUESTER_MAX = 1_000;

  static final int RENEWERS_MAX = 100;

  /** The limit for the owner and the renewers together. */
  private static final int CHARACTERS_MAX = 8_000;

  @Override
  public void register(Decisions decisions) {
    decisions.on(CreateDelegationToken.class, DelegationTokenControl::create);
    decisions.on(ChangeTokenExpiry.class, DelegationTokenControl::change);
    decisions.on(RemoveExpiredTokens.class, DelegationTokenControl::removeExpired);
  }

  private static ControllerResult<Long> create(ClusterImage image, CreateDelegationToken request) {
    StoredToken token = request.token();
    Map<Boolean, List<StoredToken>> byExpiry =
        DelegationTokensImage.of(image).all().stream()
            .filter(one -> one.requester().equals(token.requester()))
            .collect(Collectors.partitioningBy(one -> one.isExpired(token.issuedMs())));
    long characters =
        token.owner().length() + token.renewers().stream().mapToLong(String::length).sum();
    if (byExpiry.getOrDefault(false, List.of()).size() >= OF_REQUESTER_MAX
        || token.renewers().size() > RENEWERS_MAX
        || characters > CHARACTERS_MAX) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "%s is limited to %s valid tokens, each with at most %s renewers and %s characters in its principal names"
              .formatted(token.requester(), OF_REQUESTER_MAX, RENEWERS_MAX, CHARACTERS_MAX));
    }
    // Otherwise tokens that expire at once would have no limit.
    List<MetadataEvent> events =
        new ArrayList<>(removals(byExpiry.getOrDefault(true, List.of()).stream()));
    events.add(EventWrites.checked(new DelegationTokenSet(token)));
    return new ControllerResult<>(events, token.expiryMs());
  }

  private static List<MetadataEvent> removals(Stream<StoredToken> expired) {
    return expired
        .limit(REMOVED_MAX)
        .<MetadataEvent>map(token -> new DelegationTokenRemoved(token.id()))
        .toList();
  }

  private static ControllerResult<Long> change(ClusterImage image, ChangeTokenExpiry request) {
    StoredToken token =
        DelegationTokensImage.of(image).all().stream()
            .filter(one -> one.passwordHash().equals(request.passwordHash()))
            .findFirst()
            .orElseThrow(() ->
                new WireException(
                    ErrorCode.DELEGATION_TOKEN_NOT_FOUND, "Delegation Token is not found."));
    boolean removes = request.expiryMs() < request.nowMs();
    if (!removes && token.isExpired(request.nowMs())) {
      throw new WireException(ErrorCode.DELEGATION_TOKEN_EXPIRED, "Delegation Token is expired.");
    }
    if (!token.owner().equals(request.principal())
        && !token.renewers().contains(request.principal())) {
      throw new WireException(
          ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH,
          "Specified Principal is not valid Owner/Renewer.");
    }
    StoredToken changed = token.expiringAt(request.expiryMs());
    return new ControllerResult<>(
        List.of(removes ? new DelegationTokenRemoved(token.id()) : new DelegationTokenSet(changed)),
        changed.expiryMs());
  }

  private static ControllerResult<Integer> removeExpired(
      ClusterImage image, RemoveExpiredTokens request) {
    List<MetadataEvent> removed =
        removals(
            DelegationTokensImage.of(image).all().stream()
                .filter(token -> token.isExpired(request.nowMs())));
    return new ControllerResult<>(removed, removed.size());
  }
}
