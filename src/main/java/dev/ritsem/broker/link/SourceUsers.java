package dev.ritsem.broker.link;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.AccessItem;
import dev.ritsem.broker.metadata.link.CopiedAccess;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.wire.calls.CredentialsReport;
import dev.ritsem.wire.calls.CredentialsReport.Credential;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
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
 * Copies the SCRAM users of a link's source, or names those that it does not reveal. It leaves out
 * this cluster's super users, on whose passwords its brokers may depend. On the link's thread.
 */
final class SourceUsers {
  private static final int NAMES_SHOWN_MAX = 20;
  private static final Pattern BASE64 =
      Pattern.compile("(?:[A-Za-z0-9+/]{4}){0,342}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?");

  private final LinkDefinition link;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final SourceCluster source;

  /** All credentials of the source, and those of them that can be copied. */
  private record Users(SortedSet<CredentialName> names, List<ScramRecord> readable) {}

  SourceUsers(LinkDefinition link, RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.link = link;
    this.node = node;
    this.thread = thread;
    this.source = source;
  }

  /** What this cluster reports as a source. */
  static CredentialsReport export(ClusterImage image) {
    return new CredentialsReport(
        ScramImage.of(image).all().stream()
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

  /** Completes with notices about the users that could not log in here as they do there. */
  CompletionStage<List<String>> follow() {
    return source
        .ask(cluster ->
            SourceCluster.call(cluster, cluster.any(), RitsemCalls.EXPORT_CREDENTIALS)
                .thenApply(this::revealed)
                .exceptionallyCompose(failure ->
                    isSecret(failure) ? listed(cluster) : CompletableFuture.failedFuture(failure)))
        .thenComposeAsync(this::follow, thread);
  }

  private static boolean isSecret(Throwable failure) {
    Throwable cause = CompletionCause.of(failure);
    return cause instanceof UnsupportedVersionException
        || cause instanceof ClusterAuthorizationException;
  }

  private Users revealed(CredentialsReport report) {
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
    return new Users(
        all.stream().map(CredentialName::of).collect(Collectors.toCollection(TreeSet::new)),
        all.stream()
            .filter(one -> isValid(one) && !node.superUsers().contains("User:" + one.user()))
            .toList());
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

  private static CompletionStage<Users> listed(ClusterClient cluster) {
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
          return new Users(names, List.of());
        });
  }

  private CompletionStage<List<String>> follow(Users users) {
    ClusterImage image = node.images().current();
    AccessDifference difference = new AccessDifference(image, link);
    SortedSet<CredentialName> hidden = new TreeSet<>(users.names());
    users.readable().forEach(one -> hidden.remove(CredentialName.of(one)));
    CopiedAccess copied = LinksImage.of(image).access();
    List<String> notices =
        Stream.of(
                notice(
                    "The link cannot copy the passwords of these users. Set them here: ",
                    hidden.stream()
                        .filter(name ->
                            name.in(image) == null || copied.isBy(link.name(), AccessItem.of(name)))
                        .map(CredentialName::user)),
                notice(
                    "These users keep the passwords that they have here: ",
                    users.readable().stream().filter(difference::conflicts).map(ScramRecord::user)),
                notice(
                    "These users exist only here, and stay even if the source has deleted them: ",
                    ScramImage.of(image).all().stream()
                        .map(CredentialName::of)
                        .filter(name ->
                            link.reverses()
                                && !users.names().contains(name)
                                && !copied.isBy(link.name(), AccessItem.of(name)))
                        .map(CredentialName::user)))
            .flatMap(Optional::stream)
            .toList();
    return InTurn.each(
            difference.ofUsers(users.names(), users.readable()),
            one -> node.controller().ask(one).thenAccept(changes -> {}),
            thread)
        .thenApply(done -> notices);
  }

  private static Optional<String> notice(String text, Stream<String> users) {
    List<String> names = users.sorted().distinct().toList();
    String shown =
        names.stream()
            .limit(NAMES_SHOWN_MAX)
            .map(ClientNames::shortened)
            .collect(Collectors.joining(", "));
    String more =
        names.size() > NAMES_SHOWN_MAX
            ? " and %s more".formatted(names.size() - NAMES_SHOWN_MAX)
            : "";
    return names.isEmpty() ? Optional.empty() : Optional.of(text + shown + more + ".");
  }
}
