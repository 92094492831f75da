package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.ChangeTokenExpiry;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The handlers that change the expiry of a delegation token (KIP-48). Versions 1 and 2. */
public final class DelegationTokenExpiryHandlers {
  private final Controller controller;
  private final @Nullable TokenPasswords passwords;
  private final long expiryMs;
  private final Clock clock;

  /**
   * @param passwords null if the node has no secret for them
   * @param expiryMs the longest time by which a token is renewed
   */
  public DelegationTokenExpiryHandlers(
      Controller controller, @Nullable TokenPasswords passwords, long expiryMs, Clock clock) {
    this.controller = controller;
    this.passwords = passwords;
    this.expiryMs = expiryMs;
    this.clock = clock;
  }

  /** Lets a token expire later, up to its maximum. */
  public RequestHandler<RenewDelegationTokenRequestData> renew() {
    return (request, context, reply) -> {
      long now = clock.nowMs();
      long period = request.renewPeriodMs();
      change(
          request.hmac(),
          now,
          Clock.later(now, period > 0 ? Math.min(expiryMs, period) : expiryMs),
          context,
          reply,
          (error, expiry) ->
              new RenewDelegationTokenResponseData()
                  .setErrorCode(error.code())
                  .setExpiryTimestampMs(expiry));
    };
  }

  /** Lets a token expire at another time, or at once. */
  public RequestHandler<ExpireDelegationTokenRequestData> expire() {
    return (request, context, reply) -> {
      long now = clock.nowMs();
      long period = request.expiryTimePeriodMs();
      change(
          request.hmac(),
          now,
          period < 0 ? now - 1 : Clock.later(now, period),
          context,
          reply,
          (error, expiry) ->
              new ExpireDelegationTokenResponseData()
                  .setErrorCode(error.code())
                  .setExpiryTimestampMs(error == ErrorCode.NONE && period < 0 ? period : expiry));
    };
  }

  private void change(
      byte[] password,
      long now,
      long expiry,
      RequestContext context,
      Reply reply,
      BiFunction<ErrorCode, Long, ApiMessage> response) {
    ErrorCode error = TokenAccess.check(context, passwords);
    if (error != ErrorCode.NONE) {
      reply.send(response.apply(error, TokenAccess.expiryMs(error)));
      return;
    }
    ResponseSender.sendWhenDone(
        context
            .access()
            .asClientOf(controller)
            .ask(
                new ChangeTokenExpiry(
                    TokenPasswords.hash(password), context.principal().toString(), now, expiry)),
        changed -> response.apply(ErrorCode.NONE, changed),
        refusal -> response.apply(refusal.error(), 0L),
        reply);
  }
}
