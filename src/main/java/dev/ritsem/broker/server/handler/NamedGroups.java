package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The groups, or transactional ids, in a request. Refuses duplicates, because a small request could
 * otherwise have a very large response.
 */
public final class NamedGroups {
  private final List<String> ids;
  private final List<@Nullable Refusal> refusals;

  private NamedGroups(List<String> ids, List<@Nullable Refusal> refusals) {
    this.ids = ids;
    this.refusals = refusals;
  }

  /**
   * Groups or transactions of a request, each with its refusal if the client may not name it.
   *
   * @param operation the client needs the permission to it on each of them
   * @param type GROUP or TRANSACTIONAL_ID
   */
  public static NamedGroups of(
      List<String> ids, RequestAccess access, AclOperation operation, ResourceType type) {
    Set<String> seen = new HashSet<>();
    List<@Nullable Refusal> refusals = new ArrayList<>(ids.size());
    for (String id : ids) {
      Refusal refusal = refusal(id, seen);
      if (refusal == null && !access.allows(operation, type, id)) {
        refusal = Refusal.of(RequestAccess.refusal(operation, type));
      }
      refusals.add(refusal);
    }
    return new NamedGroups(ids, refusals);
  }

  private static @Nullable Refusal refusal(String id, Set<String> seen) {
    if (seen.size() >= GroupLimits.GROUPS_MAX) {
      return new Refusal(
          ErrorCode.INVALID_REQUEST,
          "More than %s groups in one request.".formatted(GroupLimits.GROUPS_MAX));
    }
    return seen.add(id)
        ? null
        : new Refusal(ErrorCode.INVALID_REQUEST, "A group is listed more than once.");
  }

  /**
   * Sends a response with a part for each group, in the order of the request.
   *
   * @param response made of all parts
   * @param refused the part of a group with an error
   * @param ask receives the valid groups, and has each answered once
   */
  public <T> void answer(
      Reply reply,
      Function<List<T>, ? extends ApiMessage> response,
      BiFunction<String, Refusal, T> refused,
      Consumer<Part<T>> ask) {
    complete(ResponseParts.of(ids.size(), response, reply), refused, (id, part) -> part, ask);
  }

  /**
   * The same for parts that show the state of their groups, which are charged and limited by {@link
   * WaitingParts}.
   */
  public <T extends Message> void describe(
      Reply reply,
      short version,
      Function<List<T>, ? extends ApiMessage> response,
      BiFunction<String, Refusal, T> refused,
      Consumer<Part<T>> ask) {
    WaitingParts<String, T> waiting = new WaitingParts<>(ids.size(), reply, version, refused);
    Function<List<T>, ApiMessage> releasing =
        parts -> {
          waiting.release();
          return response.apply(parts);
        };
    complete(ResponseParts.of(ids.size(), releasing, reply), waiting::refuse, waiting::keep, ask);
  }

  /** The same for a response of small parts that can be slow to make. */
  public <T> void answerLazily(
      Reply reply,
      Function<List<T>, ? extends ApiMessage> response,
      BiFunction<String, Refusal, T> refused,
      Consumer<Part<T>> ask) {
    complete(
        ResponseParts.of(ids.size(), response, reply, /* isLazy= */ true),
        refused,
        (id, part) -> part,
        ask);
  }

  private <T> void complete(
      ResponseParts<T> parts,
      BiFunction<String, Refusal, T> refused,
      BiFunction<String, T, T> kept,
      Consumer<Part<T>> ask) {
    for (int place = 0; place < ids.size(); place++) {
      Part<T> part = new Part<>(ids.get(place), place, parts, refused, kept);
      Refusal refusal = refusals.get(place);
      if (refusal == null) {
        ask.accept(part);
      } else {
        part.refuse(refusal);
      }
    }
  }

  /**
   * A group's part of the response.
   *
   * @param id of the group
   * @param place of the group in the request
   * @param kept what the response keeps of an answer
   */
  public record Part<T>(
      String id,
      int place,
      ResponseParts<T> parts,
      BiFunction<String, Refusal, T> refused,
      BiFunction<String, T, T> kept) {
    /** Completes the part with the coordinator's response. */
    public <R> CoordinatorReply<R, T> with(Function<? super R, ? extends T> answer) {
      return parts.at(
          place,
          result -> kept.apply(id, answer.apply(result)),
          refusal -> refused.apply(id, refusal.brief()));
    }

    public void put(T answer) {
      parts.put(place, kept.apply(id, answer));
    }

    public void refuse(Refusal refusal) {
      parts.put(place, refused.apply(id, refusal));
    }
  }
}
