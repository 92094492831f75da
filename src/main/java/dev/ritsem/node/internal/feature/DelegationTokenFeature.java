package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.RemoveExpiredTokens;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.server.handler.access.CreateDelegationTokenHandler;
import dev.ritsem.broker.server.handler.access.DelegationTokenExpiryHandlers;
import dev.ritsem.broker.server.handler.access.DescribeDelegationTokenHandler;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Delegation tokens: their APIs, and the removal of those that have expired. */
public final class DelegationTokenFeature implements Feature {
  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(TokenPasswords.section());
  }

  @Override
  public void start(NodeContext node) {
    TokenPasswords passwords = TokenPasswords.of(node.settings()).orElse(null);
    long expiryMs = node.settings().get(TokenPasswords.EXPIRY_TIME_MS);
    DelegationTokenExpiryHandlers expiry =
        new DelegationTokenExpiryHandlers(node.controller(), passwords, expiryMs, node.clock());
    node.handlers()
        .add(
            ApiKeys.CREATE_DELEGATION_TOKEN,
            new CreateDelegationTokenHandler(
                node.controller(),
                passwords,
                node.settings().get(TokenPasswords.MAX_LIFETIME_MS),
                expiryMs,
                node.clock(),
                node.machine().sources().ids()))
        .add(ApiKeys.RENEW_DELEGATION_TOKEN, expiry.renew())
        .add(ApiKeys.EXPIRE_DELEGATION_TOKEN, expiry.expire())
        .add(
            ApiKeys.DESCRIBE_DELEGATION_TOKEN,
            new DescribeDelegationTokenHandler(node.images(), passwords));
  }

  @Override
  public void startServed(NodeContext node) {
    node.every(
        Duration.ofMillis(node.settings().get(TokenPasswords.EXPIRY_CHECK_INTERVAL_MS)),
        () -> removeExpired(node));
  }

  /** Each node requests it. The controller removes a token once. */
  private static void removeExpired(NodeContext node) {
    long now = node.clock().nowMs();
    if (DelegationTokensImage.of(node.images().current()).all().stream()
        .anyMatch(token -> token.isExpired(now))) {
      // After a failure the next check requests it again.
      var _ = node.controller().ask(new RemoveExpiredTokens(now));
    }
  }
}
