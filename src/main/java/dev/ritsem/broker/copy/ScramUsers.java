package dev.ritsem.broker.copy;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.wire.calls.CredentialsReport;
import dev.ritsem.wire.calls.CredentialsReport.Credential;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * The SCRAM users of a cluster that is copied.
 *
 * @param names of all their credentials
 * @param readable those that the cluster reveals. Apache Kafka reveals none
 */
public record ScramUsers(SortedSet<CredentialName> names, List<ScramRecord> readable) {
  private static final Pattern BASE64 =
      Pattern.compile("(?:[A-Za-z0-9+/]{4}){0,342}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?");

  /** What this cluster reveals to a user with the Alter ACL. */
  public static CredentialsReport export(ClusterImage image) {
    return report(ScramImage.of(image).all());
  }

  /** The reverse of {@link #in}. */
  public static CredentialsReport report(Collection<ScramRecord> credentials) {
    return new CredentialsReport(
        credentials.stream()
            .map(one ->
                new Credential(
                    one.user(),
                    one.mechanism(),
                    one.salt(),
                    one.storedKey(),
                    one.serverKey(),
                    one.iterations()))
            .toList());
  }

  public static CompletionStage<ScramUsers> read(ClusterClient cluster) {
    return cluster
        .call(cluster.any(), RitsemCalls.EXPORT_CREDENTIALS, new RitsemCalls.Empty())
        .thenApply(ScramUsers::in)
        .exceptionallyCompose(failure ->
            isSecret(failure) ? listed(cluster) : CompletableFuture.failedFuture(failure));
  }

  private static boolean isSecret(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    return cause instanceof UnsupportedVersionException
        || cause instanceof ClusterAuthorizationException;
  }

  /** A malformed credential is not readable. */
  public static ScramUsers in(CredentialsReport report) {
    List<ScramRecord> all =
        report.credentials().stream()
            .map(one ->
                new ScramRecord(
                    one.user(),
                    one.mechanism(),
                    one.salt(),
                    one.storedKey(),
                    one.serverKey(),
                    one.iterations()))
            .toList();
    return new ScramUsers(
        all.stream().map(CredentialName::of).collect(Collectors.toCollection(TreeSet::new)),
        all.stream().filter(ScramUsers::isValid).toList());
  }

  private static boolean isValid(ScramRecord credential) {
    ScramMechanism mechanism = ScramMechanism.forMechanismName(credential.mechanism());
    return mechanism != null
        && credential.iterations() >= mechanism.minIterations()
        && credential.iterations() <= mechanism.maxIterations()
        && credential.user().length() <= ClientNames.USER_CHARACTERS_MAX
        && Stream.of(credential.salt(), credential.storedKey(), credential.serverKey())
            .allMatch(BASE64.asMatchPredicate());
  }

  private static CompletionStage<ScramUsers> listed(ClusterClient cluster) {
    return cluster
        .atAny(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            new DescribeUserScramCredentialsRequestData().setUsers(null),
            DescribeUserScramCredentialsResponseData.class)
        .thenApply(response -> {
          ClusterClient.throwIfFailed(response.errorCode(), "The source's users", null);
          SortedSet<CredentialName> names = new TreeSet<>();
          for (DescribeUserScramCredentialsResult user : response.results()) {
            user.credentialInfos()
                .forEach(one ->
                    names.add(
                        new CredentialName(
                            user.user(),
                            org.apache.kafka.clients.admin.ScramMechanism.fromType(one.mechanism())
                                .mechanismName())));
          }
          return new ScramUsers(names, List.of());
        });
  }
}
