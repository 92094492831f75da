package dev.ritsem.broker.metadata.access;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The SCRAM credentials of all users, like Kafka's ScramImage.
 *
 * @param credentials by user and mechanism
 */
public record ScramImage(PersistentMap<String, ScramRecord> credentials) {
  /** The credentials in an image. */
  public static final ImagePart<ScramImage> PART =
      ImagePart.ofList(
          "scramCredentials",
          new ScramImage(PersistentMap.empty()),
          ScramRecord.class,
          ScramImage::all,
          ScramImage::of,
          ScramEvent.FORMATS);

  public static ScramImage of(ClusterImage image) {
    return image.get(PART);
  }

  static ScramImage of(Collection<ScramRecord> credentials) {
    return new ScramImage(PersistentMap.of(credentials, ScramImage::key));
  }

  /** The user's credential for a mechanism, or null. */
  public @Nullable ScramRecord find(String user, String mechanism) {
    return credentials.get(key(user, mechanism));
  }

  /** All credentials, ordered by user and mechanism. */
  public Collection<ScramRecord> all() {
    return credentials.values();
  }

  ScramImage with(ScramRecord credential) {
    return new ScramImage(credentials.put(key(credential), credential));
  }

  ScramImage without(String user, String mechanism) {
    return new ScramImage(credentials.remove(key(user, mechanism)));
  }

  private static String key(ScramRecord credential) {
    return key(credential.user(), credential.mechanism());
  }

  private static String key(String user, String mechanism) {
    return user + "\0" + mechanism;
  }
}
