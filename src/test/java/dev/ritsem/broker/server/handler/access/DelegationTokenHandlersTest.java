package dev.ritsem.broker.server.handler.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.RemoveExpiredTokens;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.security.TokenPasswords;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import dev.ritsem.testing.Seeds;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelegationTokenHandlersTest {
  private static final long DAY_MS = 86_400_000;
  private static final Client ALICE = client("alice");
  private static final Client BOB = client("bob");
  private static final Client CAROL = client("carol");

  private final CoreController controller = CoreController.ofBrokers(1);
  private final ManualClock clock = new ManualClock(1_000);
  private final IdSource ids = IdSource.from(Seeds.random(1));
  private final TokenPasswords passwords = passwords("a secret of all nodes");

  /** A client that has authenticated by a password. */
  private record Client(KafkaPrincipal principal, SecurityProtocol securityProtocol)
      implements Connection {
    @Override
    public String listenerName() {
      return "CLIENTS";
    }

    @Override
    public ScheduledExecutorService eventLoop() {
      throw new UnsupportedOperationException("these handlers need no event loop");
    }
  }

  private static Client client(String user) {
    return new Client(
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user), SecurityProtocol.SASL_SSL);
  }

  private static TokenPasswords passwords(String secret) {
    Settings settings = NodeSettings.of(Map.of("delegation.token.secret.key", secret));
    return TokenPasswords.of(settings).orElseThrow();
  }

  @Test
  void aTokenIsCreatedRenewedAndExpiredWithinItsLimits() {
    CreateDelegationTokenResponseData token = create(ALICE, 3 * DAY_MS, "bob");

    assertThat(token.errorCode()).isZero();
    assertThat(token.principalName()).isEqualTo("alice");
    assertThat(token.hmac()).hasSize(64).isEqualTo(passwords.of(token.tokenId()));
    assertThat(token.expiryTimestampMs()).isEqualTo(1_000 + DAY_MS);
    assertThat(token.maxTimestampMs()).isEqualTo(1_000 + 3 * DAY_MS);

    clock.advanceMs(DAY_MS);
    assertThat(renew(BOB, token.hmac(), -1).expiryTimestampMs()).isEqualTo(1_000 + 2 * DAY_MS);
    assertThat(renew(BOB, token.hmac(), 5).expiryTimestampMs()).isEqualTo(1_005 + DAY_MS);
    assertThat(expire(ALICE, token.hmac(), Long.MAX_VALUE).expiryTimestampMs())
        .isEqualTo(1_000 + 3 * DAY_MS);
    assertThat(renew(CAROL, token.hmac(), -1).errorCode())
        .isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code());
    assertThat(expire(CAROL, token.hmac(), -1).errorCode())
        .isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code());

    assertThat(expire(BOB, token.hmac(), -1).errorCode()).isZero();
    assertThat(renew(ALICE, token.hmac(), -1).errorCode())
        .isEqualTo(ErrorCode.DELEGATION_TOKEN_NOT_FOUND.code());
  }

  @Test
  void aListOfTokensIsChargedBeforeItIsBuilt() {
    for (int i = 0; i < 20; i++) {
      create(ALICE, -1, IntStream.range(0, 100).mapToObj(Integer::toString).toArray(String[]::new));
    }

    HandlerCalls.FutureReply reply =
        HandlerCalls.start(
            new DescribeDelegationTokenHandler(controller.publisher(), passwords),
            3,
            new DescribeDelegationTokenRequestData().setOwners(null),
            ALICE);

    assertThat(reply.held()).hasValueGreaterThan(RetainedHeap.of(reply.sent().join()));
  }

  @Test
  void everyVersionIsServed() {
    for (int version = 1; version <= 3; version++) {
      assertThat(create(ALICE, version, -1).errorCode()).isZero();
    }
  }

  @Test
  void noIdLooksLikeAnOptionOfACommand() {
    for (int i = 0; i < 500; i++) {
      assertThat(create(ALICE, -1).tokenId()).isNotEmpty().doesNotStartWith("-");
    }
  }

  @Test
  void anOwnerHasATypeAndIsNotAnonymous() {
    assertThat(createFor(null, "bob")).isEqualTo(ErrorCode.INVALID_PRINCIPAL_TYPE);
    assertThat(createFor(KafkaPrincipal.USER_TYPE, "ANONYMOUS"))
        .isEqualTo(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    assertThat(createFor(KafkaPrincipal.USER_TYPE, "bob")).isEqualTo(ErrorCode.NONE);
    assertThat(createFor(KafkaPrincipal.USER_TYPE, "b".repeat(1_001)))
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
  }

  private ErrorCode createFor(@Nullable String ownerType, String owner) {
    return ErrorCode.of(
        HandlerCalls.call(
                new CreateDelegationTokenHandler(
                    controller, passwords, 7 * DAY_MS, DAY_MS, clock, ids),
                3,
                new CreateDelegationTokenRequestData()
                    .setOwnerPrincipalType(ownerType)
                    .setOwnerPrincipalName(owner),
                CreateDelegationTokenResponseData.class,
                ALICE)
            .errorCode());
  }

  @Test
  void theOwnerCanRemoveAnExpiredToken() {
    CreateDelegationTokenResponseData expired = create(ALICE, 10);
    clock.advanceMs(11);

    assertThat(expire(ALICE, expired.hmac(), -1).errorCode()).isZero();
  }

  @Test
  void anExpiredTokenCannotBeRenewedAndIsRemoved() {
    CreateDelegationTokenResponseData expired = create(ALICE, 10);
    create(ALICE, 1_000);
    clock.advanceMs(11);

    assertThat(renew(ALICE, expired.hmac(), -1).errorCode())
        .isEqualTo(ErrorCode.DELEGATION_TOKEN_EXPIRED.code());
    assertThat(controller.ask(new RemoveExpiredTokens(clock.nowMs()))).isCompletedWithValue(1);
    assertThat(describe(ALICE, null).tokens()).hasSize(1);
  }

  @Test
  void aUserHasLimitedTokens() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(create(ALICE, 1_000).errorCode()).isZero();
    }

    assertThat(create(ALICE, -1).errorCode()).isEqualTo(ErrorCode.POLICY_VIOLATION.code());
    assertThat(create(BOB, -1).errorCode()).isZero();
    clock.advanceMs(1_001);
    assertThat(create(ALICE, -1).errorCode()).isZero();
    assertThat(DelegationTokensImage.of(controller.image()).all())
        .as("without her expired ones")
        .hasSize(2);
    assertThat(create(ALICE, -1, "x".repeat(8_000)).errorCode())
        .isEqualTo(ErrorCode.POLICY_VIOLATION.code());
    assertThat(
            create(ALICE, -1, Collections.nCopies(101, "bob").toArray(new String[0])).errorCode())
        .isEqualTo(ErrorCode.POLICY_VIOLATION.code());
  }

  @Test
  void tokensAreDescribedByOwnerAndRenewer() {
    create(ALICE, -1, "bob");
    create(CAROL, -1);

    assertThat(names(describe(ALICE, null))).contains("alice");
    assertThat(names(describe(BOB, List.of("bob")))).containsExactly("alice");
    assertThat(names(describe(CAROL, List.of("carol")))).containsExactly("carol");
    assertThat(names(describe(ALICE, List.of()))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1,''", "2,''", "3,alice"})
  void onlyTheLatestVersionNamesTheRequester(int version, String requester) {
    create(ALICE, -1);

    DescribeDelegationTokenResponseData response =
        HandlerCalls.call(
            new DescribeDelegationTokenHandler(controller.publisher(), passwords),
            version,
            new DescribeDelegationTokenRequestData().setOwners(null),
            DescribeDelegationTokenResponseData.class,
            ALICE);

    assertThat(response.tokens())
        .extracting(DescribedDelegationToken::tokenRequesterPrincipalName)
        .containsExactly(requester);
  }

  private static List<String> names(DescribeDelegationTokenResponseData response) {
    return response.tokens().stream().map(DescribedDelegationToken::principalName).toList();
  }

  @Test
  void onlyAuthenticatedClientsWithoutATokenMayManageTokens() {
    KafkaPrincipal byToken = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    byToken.tokenAuthenticated(true);
    List<Client> unauthenticated =
        List.of(
            new Client(KafkaPrincipal.ANONYMOUS, SecurityProtocol.PLAINTEXT),
            new Client(KafkaPrincipal.ANONYMOUS, SecurityProtocol.SSL),
            new Client(KafkaPrincipal.ANONYMOUS, SecurityProtocol.SASL_SSL),
            new Client(byToken, SecurityProtocol.SASL_SSL));

    assertThat(unauthenticated)
        .allSatisfy(anonymous -> {
          short refused = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();
          assertThat(create(anonymous, -1).errorCode()).isEqualTo(refused);
          assertThat(renew(anonymous, new byte[1], -1).errorCode()).isEqualTo(refused);
          assertThat(expire(anonymous, new byte[1], -1).errorCode()).isEqualTo(refused);
          assertThat(describe(anonymous, null).errorCode()).isEqualTo(refused);
        });
  }

  @Test
  void theMetadataDoesNotContainThePassword() {
    byte[] password = create(ALICE, -1).hmac();

    assertThat(DelegationTokensImage.of(controller.image()).toString())
        .contains("User:alice")
        .doesNotContain(Base64.getEncoder().encodeToString(password));
    Setting<?> secret = NodeSettings.catalogue().find("delegation.token.secret.key").orElseThrow();
    assertThat(secret.type()).isEqualTo(Setting.Type.PASSWORD);
  }

  private CreateDelegationTokenResponseData create(
      Client client, long lifetimeMs, String... renewers) {
    return create(client, 3, lifetimeMs, renewers);
  }

  private CreateDelegationTokenResponseData create(
      Client client, int version, long lifetimeMs, String... renewers) {
    return HandlerCalls.call(
        new CreateDelegationTokenHandler(controller, passwords, 7 * DAY_MS, DAY_MS, clock, ids),
        version,
        new CreateDelegationTokenRequestData()
            .setMaxLifetimeMs(lifetimeMs)
            .setRenewers(
                List.of(renewers).stream()
                    .map(name ->
                        new CreatableRenewers()
                            .setPrincipalType(KafkaPrincipal.USER_TYPE)
                            .setPrincipalName(name))
                    .toList()),
        CreateDelegationTokenResponseData.class,
        client);
  }

  private RenewDelegationTokenResponseData renew(Client client, byte[] password, long periodMs) {
    return HandlerCalls.call(
        new DelegationTokenExpiryHandlers(controller, passwords, DAY_MS, clock).renew(),
        2,
        new RenewDelegationTokenRequestData().setHmac(password).setRenewPeriodMs(periodMs),
        RenewDelegationTokenResponseData.class,
        client);
  }

  private ExpireDelegationTokenResponseData expire(Client client, byte[] password, long periodMs) {
    return HandlerCalls.call(
        new DelegationTokenExpiryHandlers(controller, passwords, DAY_MS, clock).expire(),
        2,
        new ExpireDelegationTokenRequestData().setHmac(password).setExpiryTimePeriodMs(periodMs),
        ExpireDelegationTokenResponseData.class,
        client);
  }

  private DescribeDelegationTokenResponseData describe(
      Client client, @Nullable List<String> owners) {
    return HandlerCalls.call(
        new DescribeDelegationTokenHandler(controller.publisher(), passwords),
        3,
        new DescribeDelegationTokenRequestData()
            .setOwners(
                owners == null
                    ? null
                    : owners.stream()
                        .map(name ->
                            new DescribeDelegationTokenOwner()
                                .setPrincipalType(KafkaPrincipal.USER_TYPE)
                                .setPrincipalName(name))
                        .toList()),
        DescribeDelegationTokenResponseData.class,
        client);
  }
}
