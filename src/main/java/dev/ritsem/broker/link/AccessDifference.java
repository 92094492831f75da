package dev.ritsem.broker.link;

import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialRemoved;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialSet;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.link.AccessItem;
import dev.ritsem.broker.metadata.link.CopiedAccess;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyCredentials;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.wire.calls.LinkDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclPermissionType;
import org.jspecify.annotations.Nullable;

/**
 * How a link must change this cluster's ACLs, client quotas and users to follow its source. Pure.
 */
final class AccessDifference {
  private static final int CHANGES_PER_REQUEST_MAX = 1_000;

  private final ClusterImage image;
  private final String link;
  private final LinkDefinition definition;
  private final CopiedAccess copied;

  AccessDifference(ClusterImage image, LinkDefinition link) {
    this.image = image;
    this.link = link.name();
    this.definition = link;
    this.copied = LinksImage.of(image).access();
  }

  /**
   * In an order in which no user has more access than before or afterwards, even if a resource
   * without ACLs is open to everyone.
   */
  List<CopyAccess> ofAcls(SortedSet<AclRecord> source) {
    return Stream.of(
            grants(source, AclPermissionType.DENY),
            grants(source, AclPermissionType.ALLOW),
            revocations(source, AclPermissionType.ALLOW),
            revocations(source, AclPermissionType.DENY))
        .flatMap(List::stream)
        .toList();
  }

  private List<CopyAccess> grants(SortedSet<AclRecord> source, AclPermissionType type) {
    return inParts(
        source.stream()
            .filter(acl ->
                acl.permission() == type.code()
                    && isDue(
                        AccessItem.of(acl), AclsImage.of(image).contains(acl) ? acl : null, acl)),
        acl -> new AclCreated(acl).storedBytesMax(),
        some -> new CopyAccess(link, List.of(), some, List.of()));
  }

  List<CopyAccess> revocations(SortedSet<AclRecord> source, AclPermissionType type) {
    return inParts(
        copied
            .by(link)
            .flatMap(one -> Stream.ofNullable(one.acl()))
            .filter(acl -> acl.permission() == type.code() && !source.contains(acl)),
        acl -> new AclCreated(acl).storedBytesMax(),
        some -> new CopyAccess(link, some, List.of(), List.of()));
  }

  /** How many of this cluster's own ACLs the source lacks. */
  long onlyHere(SortedSet<AclRecord> source) {
    return AclsImage.of(image).all().stream()
        .filter(acl -> !source.contains(acl) && !copied.isBy(link, AccessItem.of(acl)))
        .count();
  }

  List<CopyAccess> ofQuotas(SortedMap<QuotaEntity, Map<String, Double>> source) {
    Stream<QuotaEntity> removed =
        copied
            .by(link)
            .flatMap(one -> Stream.ofNullable(one.quota()))
            .filter(entity -> !source.containsKey(entity));
    return inParts(
        Stream.concat(
                removed,
                source.keySet().stream()
                    .filter(entity ->
                        isDue(AccessItem.of(entity), quotasOf(entity), source.get(entity))))
            .map(entity -> new ClientQuota(entity, source.getOrDefault(entity, Map.of()))),
        quota ->
            new ClientQuotasChanged(quota.entity(), quota.values(), List.of()).storedBytesMax(),
        some -> new CopyAccess(link, List.of(), List.of(), some));
  }

  /** The entities that have other quotas here, which the link has not set. */
  List<QuotaEntity> conflicts(SortedMap<QuotaEntity, Map<String, Double>> source) {
    return source.keySet().stream()
        .filter(entity -> conflicts(AccessItem.of(entity), quotasOf(entity), source.get(entity)))
        .toList();
  }

  private @Nullable Map<String, Double> quotasOf(QuotaEntity entity) {
    Map<String, Double> values = ClientQuotasImage.of(image).of(entity);
    return values.isEmpty() ? null : values;
  }

  /**
   * @param names all credentials of the source, and {@code readable} those that it has revealed
   */
  List<CopyCredentials> ofUsers(SortedSet<CredentialName> names, List<ScramRecord> readable) {
    List<CopyCredentials> requests =
        new ArrayList<>(
            inParts(
                copied
                    .by(link)
                    .flatMap(one -> Stream.ofNullable(one.credential()))
                    .filter(name -> !names.contains(name)),
                name -> new ScramCredentialRemoved(name.user(), name.mechanism()).storedBytesMax(),
                some -> new CopyCredentials(link, some, List.of())));
    requests.addAll(
        inParts(
            readable.stream()
                .filter(one -> !conflicts(one))
                .filter(one ->
                    isDue(
                        AccessItem.of(CredentialName.of(one)),
                        CredentialName.of(one).in(image),
                        one)),
            one -> new ScramCredentialSet(one).storedBytesMax(),
            some -> new CopyCredentials(link, List.of(), some)));
    return requests;
  }

  /**
   * Whether a credential is not copied, because its user has one here that the link has not set.
   */
  boolean conflicts(ScramRecord source) {
    CredentialName name = CredentialName.of(source);
    return !source.equals(name.in(image))
        && !copied.isBy(link, AccessItem.of(name))
        && copied.hasOtherCredential(image, link, name.user());
  }

  private <V> boolean conflicts(AccessItem item, @Nullable V present, @Nullable V source) {
    return present != null && !present.equals(source) && !copied.isBy(link, item);
  }

  private <V> boolean isDue(AccessItem item, @Nullable V present, @Nullable V source) {
    return Objects.equals(present, source)
        ? copied.isAdoptedBy(definition, item)
        : !conflicts(item, present, source);
  }

  /** Within the controller's limits for one request. */
  private static <T, R> List<R> inParts(
      Stream<T> changes, ToLongFunction<T> bytesOf, Function<List<T>, R> request) {
    List<List<T>> parts = new ArrayList<>();
    long bytes = 0;
    for (T change : changes.toList()) {
      bytes += bytesOf.applyAsLong(change);
      if (parts.isEmpty()
          || parts.getLast().size() == CHANGES_PER_REQUEST_MAX
          || bytes > RequestLimits.TEXT_CHARS_MAX) {
        parts.add(new ArrayList<>());
        bytes = bytesOf.applyAsLong(change);
      }
      parts.getLast().add(change);
    }
    return parts.stream().map(request).toList();
  }
}
