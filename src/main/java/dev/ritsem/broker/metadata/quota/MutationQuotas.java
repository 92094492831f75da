package dev.ritsem.broker.metadata.quota;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The quotas of created and deleted partitions, like Kafka's ControllerMutationQuotaManager. Each
 * has a bucket of tokens, one per partition, which a single request may overdraw. The buckets are
 * not stored: they are full when another node becomes the controller. Used by the controller only.
 */
public final class MutationQuotas {
  /** A bucket with the longest names. */
  private static final long BUCKET_BYTES = 4_000;

  /** Buckets at a time, since clients may choose any id; beyond it the oldest is full again. */
  static final int BUCKETS_MAX =
      (int) Math.min(10_000, OperationLimit.METRICS_OF_CLIENTS.bytes() / BUCKET_BYTES);

  private final Clock clock;

  /** For how long an idle client saves tokens. */
  private final double savingSeconds;

  private final Map<SharedQuota, Bucket> buckets = new LinkedHashMap<>();
  private QuotaLimits limits = QuotaLimits.NONE;
  private @Nullable ClientQuotasImage limited;

  public MutationQuotas(Settings settings, Clock clock) {
    this.clock = clock;
    this.savingSeconds =
        (double) settings.get(ControllerSettings.QUOTA_WINDOW_NUM)
            * settings.get(ControllerSettings.QUOTA_WINDOW_SIZE_SECONDS);
  }

  /**
   * What a request is charged to.
   *
   * @param client null if it has no quotas
   */
  // Images share the parts that did not change.
  @SuppressWarnings("ReferenceEquality")
  public Charge chargeTo(ClusterImage image, @Nullable MutationClient client) {
    ClientQuotasImage quotas = ClientQuotasImage.of(image);
    if (quotas != limited) {
      limited = quotas;
      limits = QuotaLimits.of(quotas, QuotaKey.CONTROLLER_MUTATION_RATE.text());
    }
    SharedQuota quota = client == null ? null : limits.find(client.user(), client.clientId());
    return client == null || quota == null
        ? new Charge(null, false)
        : new Charge(bucket(quota), client.strict());
  }

  /** A changed quota has a new bucket, which is full. */
  private Bucket bucket(SharedQuota quota) {
    Bucket known = buckets.get(quota);
    if (known != null) {
      return known;
    }
    if (buckets.size() >= BUCKETS_MAX) {
      Iterator<Bucket> oldest = buckets.values().iterator();
      oldest.next();
      oldest.remove();
    }
    Bucket created = new Bucket(quota.limit());
    buckets.put(quota, created);
    return created;
  }

  private final class Bucket {
    private final double perSecond;
    private double tokens;
    private long filledNanos = clock.nanoTime();

    Bucket(double perSecond) {
      this.perSecond = perSecond;
      this.tokens = perSecond * savingSeconds;
    }

    /** Returns how long it takes until the bucket is not overdrawn; 0 if it is not. */
    int missingMs() {
      long now = clock.nanoTime();
      double seconds = (double) (now - filledNanos) / TimeUnit.SECONDS.toNanos(1);
      filledNanos = now;
      tokens = Math.min(perSecond * savingSeconds, tokens + perSecond * seconds);
      return tokens >= 0
          ? 0
          : (int) Math.min(Integer.MAX_VALUE, Math.ceil(-tokens / perSecond * 1_000));
    }
  }

  /** Charges the partitions of one request. */
  public static final class Charge {
    private final @Nullable Bucket bucket;
    private final boolean strict;
    private int throttleMs;

    private Charge(@Nullable Bucket bucket, boolean strict) {
      this.bucket = bucket;
      this.strict = strict;
    }

    /**
     * Charges partitions before they are created or deleted.
     *
     * @throws WireException with THROTTLING_QUOTA_EXCEEDED if they must not be
     */
    public void partitions(int count) {
      if (bucket == null) {
        return;
      }
      if (strict) {
        int missingMs = bucket.missingMs();
        if (missingMs > 0) {
          throttleMs = missingMs;
          throw new WireException(
              ErrorCode.THROTTLING_QUOTA_EXCEEDED, "The throttling quota has been exceeded.");
        }
        bucket.tokens -= count;
      } else {
        bucket.tokens -= count;
        throttleMs = bucket.missingMs();
      }
    }

    /** The throttle time of the client. */
    public int throttleMs() {
      return throttleMs;
    }
  }
}
