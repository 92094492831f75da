package dev.ritsem.broker.registry;

import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;

/**
 * The ids of a context. Immutable.
 *
 * @param context its name
 * @param last the highest id that was ever used
 * @param byId the registered contents
 * @param byGuid finds the id of a content
 */
record SchemaIds(
    String context,
    int last,
    PersistentMap<Integer, Registered> byId,
    PersistentMap<GuidAndId, Integer> byGuid) {

  /** Several ids can have the same content, if they come from another registry. */
  record GuidAndId(UUID guid, int id) implements Comparable<GuidAndId> {
    private static final Comparator<GuidAndId> ORDER =
        Comparator.comparing(GuidAndId::guid).thenComparingInt(GuidAndId::id);

    @Override
    public int compareTo(GuidAndId other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * A content with its id.
   *
   * @param contentBytes the size of the content, which takes time to compute
   * @param places at least one
   */
  record Registered(
      int id,
      UUID guid,
      SchemaContent content,
      long contentBytes,
      PersistentMap<SubjectAndVersion, SubjectAndVersion> places) {
    Registered with(PersistentMap<SubjectAndVersion, SubjectAndVersion> now) {
      return new Registered(id, guid, content, contentBytes, now);
    }
  }

  static SchemaIds of(String context) {
    return new SchemaIds(context, 0, PersistentMap.empty(), PersistentMap.empty());
  }

  /** The lowest id of a content. */
  Optional<Integer> find(UUID guid, SchemaContent content) {
    return withGuid(guid).filter(one -> one.content().equals(content)).map(Registered::id);
  }

  /** The content with a global id. */
  Optional<Registered> withGuid(UUID guid) {
    return byGuid.valuesFrom(new GuidAndId(guid, 0)).stream()
        .findFirst()
        .map(byId::get)
        .filter(one -> one.guid().equals(guid));
  }

  /** Ids up to this one were in use. */
  SchemaIds used(int id) {
    return id <= last ? this : new SchemaIds(context, id, byId, byGuid);
  }

  /** Adds a version. If its id has another content already, that one stays. */
  SchemaIds add(SchemaVersion version) {
    Registered known = byId.get(version.id());
    SubjectAndVersion place = version.place();
    Registered now =
        known == null
            ? new Registered(
                version.id(),
                version.guid(),
                version.content(),
                version.content().sizeInBytes(),
                PersistentMap.<SubjectAndVersion, SubjectAndVersion>empty().put(place, place))
            : known.with(known.places().put(place, place));
    return new SchemaIds(
        context,
        Math.max(last, now.id()),
        byId.put(now.id(), now),
        byGuid.put(new GuidAndId(now.guid(), now.id()), now.id()));
  }

  /** Removes a version, and its content with the last one. */
  SchemaIds remove(SchemaVersion version) {
    Registered known = byId.get(version.id());
    if (known == null) {
      return this;
    }
    PersistentMap<SubjectAndVersion, SubjectAndVersion> left =
        known.places().remove(version.place());
    return left.size() == 0
        ? new SchemaIds(
            context,
            last,
            byId.remove(known.id()),
            byGuid.remove(new GuidAndId(known.guid(), known.id())))
        : new SchemaIds(context, last, byId.put(known.id(), known.with(left)), byGuid);
  }
}
