package dev.ritsem.broker.security;

import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.token.StoredToken;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.jspecify.annotations.Nullable;

/**
 * The SCRAM credentials in the cluster's metadata, as this node knows them.
 *
 * @param passwords of delegation tokens; null if the node has no secret for them
 */
public record StoredScramCredentials(
    ImagePublisher images, @Nullable TokenPasswords passwords, Clock clock)
    implements ScramCredentials {
  /** The default of Kafka's tools; for made-up credentials while there are no users. */
  private static final int ITERATIONS = 4_096;

  /** No token has this id. */
  private static final String NO_TOKEN = "";

  /** Never null: a user who does not exist gets a credential that no password fits. */
  @Override
  public ScramCredential find(String user, String mechanism) {
    ScramImage users = ScramImage.of(images.current());
    int usualIterations =
        users.all().stream()
            .filter(one -> one.mechanism().equals(mechanism))
            .findFirst()
            .map(ScramRecord::iterations)
            .orElse(ITERATIONS);
    // Made in any case, so that both take the same time.
    ScramCredential madeUp =
        madeUp().find(user, ScramMechanism.forMechanismName(mechanism), usualIterations);
    ScramRecord found = users.find(user, mechanism);
    return found == null
        ? madeUp
        : new ScramCredential(
            bytes(found.salt()),
            bytes(found.storedKey()),
            bytes(found.serverKey()),
            found.iterations());
  }

  /** Every user can find out the id of the cluster, so it is only for nodes without a secret. */
  private DecoyCredentials madeUp() {
    return new DecoyCredentials(
        passwords == null
            ? images.current().clusterId()
            : HexFormat.of().formatHex(passwords.of(NO_TOKEN)));
  }

  /** Null if there are no tokens at all; for a token that is not valid, no password fits. */
  @Override
  public @Nullable TokenCredential findToken(String tokenId, String mechanism) {
    if (passwords == null) {
      return null;
    }
    StoredToken token = DelegationTokensImage.of(images.current()).find(tokenId);
    // Made in any case, so that both take the same time.
    ScramCredential credential = passwords.credential(tokenId, mechanism);
    KafkaPrincipal owner =
        token == null || token.isExpired(clock.nowMs())
            ? KafkaPrincipal.ANONYMOUS
            : SecurityUtils.parseKafkaPrincipal(token.owner());
    // A token without an owner is rejected.
    if (!owner.equals(KafkaPrincipal.ANONYMOUS)) {
      return new TokenCredential(
          owner.getName(), Objects.requireNonNull(token).expiryMs(), credential);
    }
    ScramMechanism known = ScramMechanism.forMechanismName(mechanism);
    ScramCredential madeUp = madeUp().find(tokenId, known, credential.iterations());
    return new TokenCredential(
        owner.getName(),
        clock.nowMs(),
        new ScramCredential(
            credential.salt(), madeUp.storedKey(), madeUp.serverKey(), credential.iterations()));
  }

  private static byte[] bytes(String base64) {
    return Base64.getDecoder().decode(base64);
  }
}
