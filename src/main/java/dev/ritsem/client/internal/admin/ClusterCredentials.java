package dev.ritsem.client.internal.admin;

import akka.Done;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.routing.ClusterClient;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.jspecify.annotations.Nullable;

/** The admin operations on passwords (KIP-554) and delegation tokens (KIP-48). */
public final class ClusterCredentials {
  private static final int ITERATIONS = 8_192;

  /** As a period of a token: the broker's default for a renewal, and now for an expiry. */
  private static final long NO_PERIOD = -1;

  private final AdminConnection connection;

  public ClusterCredentials(AdminConnection connection) {
    this.connection = connection;
  }

  /**
   * The mechanisms of users, by name.
   *
   * @param names null for all; users without a password are missing
   */
  public CompletionStage<SortedMap<String, Set<ScramMechanism>>> users(
      @Nullable Collection<String> names) {
    DescribeUserScramCredentialsRequestData request =
        new DescribeUserScramCredentialsRequestData()
            .setUsers(
                names == null
                    ? null
                    : names.stream().map(name -> new UserName().setName(name)).toList());
    return connection.atAny(
        "Describing users",
        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
        request,
        DescribeUserScramCredentialsResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "users", response.errorMessage());
          SortedMap<String, Set<ScramMechanism>> users = new TreeMap<>();
          for (var user : response.results()) {
            if (user.errorCode() != ErrorCode.RESOURCE_NOT_FOUND.code()) {
              ClusterClient.throwIfFailed(user.errorCode(), user.user(), user.errorMessage());
              users.put(
                  user.user(),
                  user.credentialInfos().stream()
                      .map(info -> ScramMechanism.fromType(info.mechanism()))
                      .collect(Collectors.toUnmodifiableSet()));
            }
          }
          return users;
        });
  }

  public CompletionStage<Done> setPassword(
      String user, String password, Set<ScramMechanism> mechanisms) {
    if (password.isEmpty()) {
      return CompletableFuture.failedStage(
          new UnacceptableCredentialException("The password must not be empty"));
    }
    return alter(
        user,
        mechanisms.stream()
            .sorted()
            .map(mechanism ->
                new AlterUserScramCredentialsRequestData()
                    .setUpsertions(List.of(hashed(user, password, mechanism))))
            .toList());
  }

  private static ScramCredentialUpsertion hashed(
      String user, String password, ScramMechanism mechanism) {
    try {
      ScramFormatter formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism.mechanismName()));
      byte[] salt = formatter.secureRandomBytes();
      return new ScramCredentialUpsertion()
          .setName(user)
          .setMechanism(mechanism.type())
          .setIterations(ITERATIONS)
          .setSalt(salt)
          .setSaltedPassword(formatter.saltedPassword(password, salt, ITERATIONS));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the SCRAM hash algorithms are not available", e);
    }
  }

  /** Returns whether the user had a password. */
  public CompletionStage<Boolean> deleteUser(String user) {
    return users(List.of(user))
        .thenCompose(found ->
            alter(
                    user,
                    found.getOrDefault(user, Set.of()).stream()
                        .map(mechanism ->
                            new AlterUserScramCredentialsRequestData()
                                .setDeletions(
                                    List.of(
                                        new ScramCredentialDeletion()
                                            .setName(user)
                                            .setMechanism(mechanism.type()))))
                        .toList())
                .thenApply(done -> found.containsKey(user)));
  }

  /** One request after the other, because a request must not name a user twice. */
  private CompletionStage<Done> alter(
      String user, List<AlterUserScramCredentialsRequestData> requests) {
    CompletionStage<Done> done = CompletableFuture.completedFuture(Done.getInstance());
    for (AlterUserScramCredentialsRequestData request : requests) {
      done =
          done.thenCompose(before ->
              connection.atAny(
                  "Changing user " + user,
                  ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                  request,
                  AlterUserScramCredentialsResponseData.class,
                  response -> {
                    response
                        .results()
                        .forEach(one ->
                            ClusterClient.throwIfFailed(one.errorCode(), user, one.errorMessage()));
                    return Done.getInstance();
                  }));
    }
    return done;
  }

  public CompletionStage<DelegationToken> createToken(
      @Nullable KafkaPrincipal owner, List<KafkaPrincipal> renewers, @Nullable Duration lifetime) {
    CreateDelegationTokenRequestData request =
        new CreateDelegationTokenRequestData()
            .setMaxLifetimeMs(lifetime == null ? NO_PERIOD : lifetime.toMillis())
            .setRenewers(
                renewers.stream()
                    .map(one ->
                        new CreatableRenewers()
                            .setPrincipalType(one.getPrincipalType())
                            .setPrincipalName(one.getName()))
                    .toList());
    if (owner != null) {
      request
          .setOwnerPrincipalType(owner.getPrincipalType())
          .setOwnerPrincipalName(owner.getName());
    }
    return connection.atAny(
        "Creating a token",
        ApiKeys.CREATE_DELEGATION_TOKEN,
        request,
        CreateDelegationTokenResponseData.class,
        token -> {
          ClusterClient.throwIfFailed(token.errorCode(), "token", null);
          return new DelegationToken(
              new TokenInformation(
                  token.tokenId(),
                  new KafkaPrincipal(token.principalType(), token.principalName()),
                  new KafkaPrincipal(
                      token.tokenRequesterPrincipalType(), token.tokenRequesterPrincipalName()),
                  renewers,
                  token.issueTimestampMs(),
                  token.maxTimestampMs(),
                  token.expiryTimestampMs()),
              token.hmac());
        });
  }

  public CompletionStage<List<DelegationToken>> tokens() {
    return connection.atAny(
        "Describing tokens",
        ApiKeys.DESCRIBE_DELEGATION_TOKEN,
        new DescribeDelegationTokenRequestData().setOwners(null),
        DescribeDelegationTokenResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "tokens", null);
          return response.tokens().stream().map(ClusterCredentials::token).toList();
        });
  }

  private static DelegationToken token(DescribedDelegationToken token) {
    return new DelegationToken(
        new TokenInformation(
            token.tokenId(),
            new KafkaPrincipal(token.principalType(), token.principalName()),
            new KafkaPrincipal(
                token.tokenRequesterPrincipalType(), token.tokenRequesterPrincipalName()),
            token.renewers().stream()
                .map(one -> new KafkaPrincipal(one.principalType(), one.principalName()))
                .toList(),
            token.issueTimestamp(),
            token.maxTimestamp(),
            token.expiryTimestamp()),
        token.hmac());
  }

  public CompletionStage<Instant> renewToken(byte[] hmac) {
    return connection.atAny(
        "Renewing a token",
        ApiKeys.RENEW_DELEGATION_TOKEN,
        new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(NO_PERIOD),
        RenewDelegationTokenResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "token", null);
          return Instant.ofEpochMilli(response.expiryTimestampMs());
        });
  }

  public CompletionStage<Done> expireToken(byte[] hmac) {
    return connection.atAny(
        "Expiring a token",
        ApiKeys.EXPIRE_DELEGATION_TOKEN,
        new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(NO_PERIOD),
        ExpireDelegationTokenResponseData.class,
        response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "token", null);
          return Done.getInstance();
        });
  }
}
