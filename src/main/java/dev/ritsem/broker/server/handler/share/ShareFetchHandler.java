package dev.ritsem.broker.server.handler.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.LongRounds;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.ReadingTurns;
import dev.ritsem.broker.server.handler.ShareVersion;
import dev.ritsem.broker.server.share.ShareGroupValues;
import dev.ritsem.broker.server.share.SharePartitions;
import dev.ritsem.broker.server.share.ShareSession;
import dev.ritsem.broker.server.share.ShareSessions;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles ShareFetch (KIP-932): acknowledges records of a share group and acquires others. Versions
 * 1 and 2; from 2 on with a strict limit (KIP-1206) and renewals (KIP-1222).
 */
public final class ShareFetchHandler implements RequestHandler<ShareFetchRequestData> {
  private static final int REFUSAL_WAIT_MS_MAX = 5_000;

  private final ShareVersion version;
  private final Parts parts;
  private final LongRounds rounds;

  /**
   * What a {@link ShareFetchOperation} needs.
   *
   * @param responseBytesMax the most that one response carries, except for one larger batch
   * @param readers read ahead what may not be in memory
   */
  public record Parts(
      PartitionLookup partitions,
      SharePartitions shares,
      ShareSessions sessions,
      ShareGroupValues values,
      ShareAcknowledgements acknowledgements,
      int responseBytesMax,
      Function<Partition, FairExecutor> readers,
      Clock clock) {}

  public ShareFetchHandler(ShareVersion version, Parts parts) {
    this.version = version;
    this.parts = parts;
    this.rounds = new LongRounds(parts.clock());
  }

  @Override
  public void handle(ShareFetchRequestData request, RequestContext context, Reply reply) {
    version.require();
    boolean opens = request.shareSessionEpoch() == ShareSessions.OPEN_EPOCH;
    if (request.groupId() == null) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "GroupId must be set.");
    }
    context.access().require(AclOperation.READ, ResourceType.GROUP, request.groupId());
    if (opens) {
      ShareVersion.requireId("GroupId", request.groupId());
    }
    ShareVersion.requireMemberId(request.memberId());
    check(request, opens);
    ShareFetchOperation operation;
    try {
      ShareSession session =
          opens
              ? parts.sessions().open(request.groupId(), request.memberId(), context.connection())
              : parts
                  .sessions()
                  .require(request.groupId(), request.memberId(), request.shareSessionEpoch());
      operation =
          new ShareFetchOperation(
              request,
              session,
              context,
              reply,
              parts,
              new ReadingTurns(rounds, parts.clock(), context.connection()));
      operation.addPartitions();
    } catch (WireException e) {
      refuse(e, request, context, reply);
      return;
    }
    operation.start();
  }

  /** A client that finds no room tries again at once, so its response waits. */
  private static void refuse(
      WireException refusal, ShareFetchRequestData request, RequestContext context, Reply reply) {
    ShareFetchResponseData response =
        new ShareFetchResponseData()
            .setErrorCode(refusal.error().code())
            .setErrorMessage(refusal.getMessage());
    if (refusal.error() == ErrorCode.SHARE_SESSION_LIMIT_REACHED && request.maxWaitMs() > 0) {
      ScheduledFuture<?> _ =
          context
              .connection()
              .eventLoop()
              .schedule(
                  () -> reply.send(response),
                  Math.min(request.maxWaitMs(), REFUSAL_WAIT_MS_MAX),
                  TimeUnit.MILLISECONDS);
    } else {
      reply.send(response);
    }
  }

  private static void check(ShareFetchRequestData request, boolean opens) {
    boolean acknowledges =
        request.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(partition -> !partition.acknowledgementBatches().isEmpty());
    boolean fetches =
        request.maxBytes() != 0
            || request.minBytes() != 0
            || request.maxRecords() != 0
            || request.maxWaitMs() != 0;
    if ((opens && acknowledges) || (request.isRenewAck() && fetches)) {
      throw new WireException(ErrorCode.INVALID_REQUEST, "Invalid share fetch request.");
    }
  }
}
