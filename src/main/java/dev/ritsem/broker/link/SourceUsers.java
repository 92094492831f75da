package dev.ritsem.broker.link;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.copy.InTurn;
import dev.ritsem.broker.copy.ScramUsers;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.AccessItem;
import dev.ritsem.broker.metadata.link.CopiedAccess;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.wire.calls.LinkDefinition;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies the SCRAM users of a link's source, or names those that it does not reveal. It leaves out
 * this cluster's super users, on whose passwords its brokers may depend. On the link's thread.
 */
final class SourceUsers {
  private static final int NAMES_SHOWN_MAX = 20;
  private final LinkDefinition link;
  private final RunningLinks.Parts node;
  private final Executor thread;
  private final SourceCluster source;

  SourceUsers(LinkDefinition link, RunningLinks.Parts node, Executor thread, SourceCluster source) {
    this.link = link;
    this.node = node;
    this.thread = thread;
    this.source = source;
  }

  /** Completes with notices about the users that could not log in here as they do there. */
  CompletionStage<List<String>> follow() {
    return source
        .ask(ScramUsers::read)
        .thenComposeAsync(all -> follow(withoutSuperUsers(all)), thread);
  }

  private ScramUsers withoutSuperUsers(ScramUsers all) {
    return new ScramUsers(
        all.names(),
        all.readable().stream()
            .filter(one -> !node.superUsers().contains("User:" + one.user()))
            .toList());
  }

  private CompletionStage<List<String>> follow(ScramUsers users) {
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
