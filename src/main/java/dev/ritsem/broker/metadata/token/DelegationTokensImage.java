package dev.ritsem.broker.metadata.token;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenRemoved;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The delegation tokens, like Kafka's DelegationTokenImage.
 *
 * @param tokens by id
 */
public record DelegationTokensImage(PersistentMap<String, StoredToken> tokens) {
  /** The delegation tokens in an image. */
  public static final ImagePart<DelegationTokensImage> PART =
      ImagePart.ofList(
          "delegationTokens",
          new DelegationTokensImage(PersistentMap.empty()),
          StoredToken.class,
          DelegationTokensImage::all,
          DelegationTokensImage::of,
          List.of(
              new EventFormat<>("delegation-token-set-1", DelegationTokenSet.class),
              new EventFormat<>("delegation-token-removed-1", DelegationTokenRemoved.class)));

  public static DelegationTokensImage of(ClusterImage image) {
    return image.get(PART);
  }

  static DelegationTokensImage of(Collection<StoredToken> tokens) {
    return new DelegationTokensImage(PersistentMap.of(tokens, StoredToken::id));
  }

  public @Nullable StoredToken find(String id) {
    return tokens.get(id);
  }

  /** All tokens, ordered by id. */
  public Collection<StoredToken> all() {
    return tokens.values();
  }

  DelegationTokensImage with(StoredToken token) {
    return new DelegationTokensImage(tokens.put(token.id(), token));
  }

  DelegationTokensImage without(String id) {
    return new DelegationTokensImage(tokens.remove(id));
  }
}
