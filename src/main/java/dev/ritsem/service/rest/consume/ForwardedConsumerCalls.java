package dev.ritsem.service.rest.consume;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls.Empty;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * The calls that other nodes have forwarded to this node's consumers. A response that waited would
 * delay other users of its connection. So a node gets a {@link Ticket} at once, asks for the reply
 * until it is there, and ends the call with a {@link Receipt}. Thread-safe; does not block.
 */
public final class ForwardedConsumerCalls {
  public static final RitsemCall<Ticket, Progress> REPLY =
      new RitsemCall<>(
          "HttpConsumerReply", 0, AclOperation.CLUSTER_ACTION, Ticket.class, Progress.class);

  public static final RitsemCall<Receipt, Empty> RECEIPT =
      new RitsemCall<>(
          "HttpConsumerReceipt", 0, AclOperation.CLUSTER_ACTION, Receipt.class, Empty.class);

  /** Longer than a node waits for a response. */
  static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  /** The heap for a call without its reply. */
  private static final long CALL_BYTES = 2_000;

  private static final int UNAVAILABLE = 503;

  /** Names a call. */
  public record Ticket(String id) {}

  /**
   * What has become of a call.
   *
   * @param reply null while the call waits or runs
   */
  public record Progress(@Nullable Reply reply) {}

  /**
   * The end of a call.
   *
   * @param delivered whether the reply is a success that goes to the client
   */
  public record Receipt(Ticket ticket, boolean delivered) {}

  private final class Open {
    final CompletableFuture<Boolean> delivered = new CompletableFuture<>();
    final String account;
    final SharedBudget<String>.Claim claim;
    volatile long askedNanos = clock.nanoTime();
    volatile @Nullable Reply reply;

    Open(String account, SharedBudget<String>.Claim claim) {
      this.account = account;
      this.claim = claim;
    }
  }

  private final MemoryBudget memory;
  private final Clock clock;
  private final Supplier<UUID> ids;
  private final Map<String, Open> calls = new ConcurrentHashMap<>();

  public ForwardedConsumerCalls(MemoryBudget memory, Clock clock, Supplier<UUID> ids) {
    this.memory = memory;
    this.clock = clock;
    this.ids = ids;
  }

  /**
   * Begins a call.
   *
   * @param account is charged for the reply until the call ends
   * @param answer makes the reply and never fails. It learns later whether that was delivered
   */
  public Ticket begin(
      String account, Function<CompletionStage<Boolean>, CompletionStage<Reply>> answer) {
    String id = ids.get().toString();
    Open call = new Open(account, memory.transients().claim(account, 0, () -> end(id, false)));
    calls.put(id, call);
    call.claim.add(CALL_BYTES);
    Callbacks.onSuccess(
        answer.apply(call.delivered),
        reply -> {
          call.claim.add(reply.body().length);
          call.reply = reply;
        });
    return new Ticket(id);
  }

  /**
   * The reply, if there is one yet.
   *
   * @param account must be that of the call, so that a large reply takes no turns of other names
   */
  public Progress progress(Ticket ticket, String account) {
    Open call = calls.get(ticket.id());
    if (call == null || !call.account.equals(account)) {
      return new Progress(
          Reply.of(
              new HttpException(
                  UNAVAILABLE,
                  "the consumer's node has dropped the response; the request may have been carried out. Try again")));
    }
    call.askedNanos = clock.nanoTime();
    return new Progress(call.reply);
  }

  public Empty end(Receipt receipt) {
    end(receipt.ticket().id(), receipt.delivered());
    return new Empty();
  }

  private void end(String id, boolean delivered) {
    Open call = calls.remove(id);
    if (call != null) {
      call.claim.release();
      call.delivered.complete(delivered);
    }
  }

  /** Ends the calls that no node asks about any more. Must be called regularly. */
  public void expire() {
    long now = clock.nanoTime();
    calls.forEach((id, call) -> {
      if (now - call.askedNanos >= SILENCE_MAX.toNanos()) {
        end(id, false);
      }
    });
  }
}
