package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import org.jspecify.annotations.Nullable;

/** The feature {@code share.version}: whether the cluster serves share groups (KIP-932). */
public final class ShareVersion {
  /** The feature's name. */
  public static final String FEATURE = "share.version";

  private static final int MEMBER_ID_SIZE_MAX = 36;

  private final ImagePublisher images;

  public ShareVersion(ImagePublisher images) {
    this.images = images;
  }

  /**
   * Refuses a request while share groups are disabled.
   *
   * @throws WireException UNSUPPORTED_VERSION
   */
  public void require() {
    short level = FeaturesImage.of(images.current()).finalized().getOrDefault(FEATURE, (short) 0);
    if (level < 1) {
      throw new WireException(ErrorCode.UNSUPPORTED_VERSION, "Share groups are not enabled.");
    }
  }

  /**
   * Refuses a request without the id of its member, or with one that is longer than a UUID.
   *
   * @throws WireException INVALID_REQUEST
   */
  public static void requireMemberId(@Nullable String id) {
    requireId("MemberId", id);
    if (id != null && id.length() > MEMBER_ID_SIZE_MAX) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST,
          "MemberId is longer than %s characters.".formatted(MEMBER_ID_SIZE_MAX));
    }
  }

  /**
   * Refuses a request without an id.
   *
   * @throws WireException INVALID_REQUEST
   */
  public static void requireId(String name, @Nullable String id) {
    if (id == null || id.isBlank()) {
      throw new WireException(ErrorCode.INVALID_REQUEST, name + " must be set.");
    }
  }
}
