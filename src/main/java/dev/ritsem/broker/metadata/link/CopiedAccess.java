package dev.ritsem.broker.metadata.link;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessCopied;
import dev.ritsem.wire.calls.LinkDefinition;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ACLs, client quotas and credentials that links have created, each with the name of its link.
 * A link changes and deletes only its own.
 */
public record CopiedAccess(PersistentMap<AccessItem, AccessCopied> owners) {
  static final CopiedAccess NONE = new CopiedAccess(PersistentMap.empty());

  static CopiedAccess of(List<AccessCopied> entries) {
    return new CopiedAccess(PersistentMap.of(entries, AccessCopied::item));
  }

  Stream<AccessCopied> all() {
    return owners.values().stream();
  }

  /** All that one link has created. */
  public Stream<AccessItem> by(String link) {
    return all().filter(one -> one.link().equals(link)).map(AccessCopied::item);
  }

  public boolean isBy(String link, AccessItem item) {
    AccessCopied owner = owners.get(item);
    return owner != null && owner.link().equals(link);
  }

  /**
   * Whether a link takes over an item that exists here and is equal at its source: the source of a
   * reversed link has it from here.
   */
  public boolean isAdoptedBy(LinkDefinition link, AccessItem item) {
    return link.reverses() && owners.get(item) == null;
  }

  /** Whether a user has a credential, for any mechanism, that a link has not set. */
  public boolean hasOtherCredential(ClusterImage image, String link, String user) {
    return Stream.of("SCRAM-SHA-256", "SCRAM-SHA-512")
        .map(mechanism -> new CredentialName(user, mechanism))
        .anyMatch(name -> name.in(image) != null && !isBy(link, AccessItem.of(name)));
  }

  CopiedAccess with(AccessCopied one) {
    return new CopiedAccess(owners.put(one.item(), one));
  }

  CopiedAccess without(AccessItem item) {
    return new CopiedAccess(owners.remove(item));
  }

  CopiedAccess without(String link) {
    return of(all().filter(one -> !one.link().equals(link)).toList());
  }
}
