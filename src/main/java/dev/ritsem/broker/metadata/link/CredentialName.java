package dev.ritsem.broker.metadata.link;

import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Names a user's credential for one SCRAM mechanism. */
public record CredentialName(String user, String mechanism) implements Comparable<CredentialName> {
  private static final Comparator<CredentialName> ORDER =
      Comparator.comparing(CredentialName::user).thenComparing(CredentialName::mechanism);

  public static CredentialName of(ScramRecord credential) {
    return new CredentialName(credential.user(), credential.mechanism());
  }

  /** The credential with this name; null if there is none. */
  public @Nullable ScramRecord in(ClusterImage image) {
    return ScramImage.of(image).find(user, mechanism);
  }

  @Override
  public int compareTo(CredentialName other) {
    return ORDER.compare(this, other);
  }
}
