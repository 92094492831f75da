package dev.ritsem.broker.security.access;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.transport.BoundedLog;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The log of access decisions, with the name of Kafka's logger. A line consists of pairs {@code
 * key=value}; values with other characters than those of names are quoted, because clients choose
 * some of them. Denials have the level INFO, grants DEBUG, and decisions that only omit something
 * from a response TRACE. One request can have 100,000 denials, so their lines are limited.
 */
final class AuditLog {
  private static final Logger log = LoggerFactory.getLogger("kafka.authorizer.logger");

  /** Users with a limit of their own; with more, all limits begin anew. */
  private static final int USERS_MAX = 10_000;

  /** The limits that addresses without a login are spread over: one client can have thousands. */
  private static final int ANONYMOUS_LIMITS = 16;

  private final Clock clock;
  private final Map<String, BoundedLog> denials = new ConcurrentHashMap<>();

  AuditLog(Clock clock) {
    this.clock = clock;
  }

  void add(AuthorizableRequestContext request, Action action, AccessDecision decision) {
    Level level = level(action, decision.allowed());
    if (!log.isEnabledForLevel(level)) {
      return;
    }
    if (level == Level.INFO) {
      if (denials.size() >= USERS_MAX) {
        denials.clear();
      }
      denials
          .computeIfAbsent(limitOf(request), first -> new BoundedLog(log, clock))
          .info(() -> line(request, action, decision));
    } else {
      log.atLevel(level).log(line(request, action, decision));
    }
  }

  private static String limitOf(AuthorizableRequestContext request) {
    String account = RequestAccess.accountOf(request);
    return request.principal().equals(KafkaPrincipal.ANONYMOUS)
        ? String.valueOf(Math.floorMod(account.hashCode(), ANONYMOUS_LIMITS))
        : account;
  }

  private static Level level(Action action, boolean allowed) {
    if (allowed) {
      return action.logIfAllowed() ? Level.DEBUG : Level.TRACE;
    }
    return action.logIfDenied() ? Level.INFO : Level.TRACE;
  }

  private static String line(
      AuthorizableRequestContext request, Action action, AccessDecision decision) {
    StringBuilder line = new StringBuilder(256);
    add(line, "access", decision.allowed() ? "allowed" : "denied");
    add(line, "principal", request.principal().toString());
    add(line, "operation", action.operation().name());
    add(line, "resourceType", action.resourcePattern().resourceType().name());
    add(line, "resource", ClientNames.kept(action.resourcePattern().name()));
    add(line, "request", ApiKeys.forId(request.requestType()).name);
    add(line, "client", request.clientAddress().getHostAddress());
    add(line, "clientId", ClientNames.kept(String.valueOf(request.clientId())));
    add(line, "listener", request.listenerName());
    add(line, "rule", decision.rule());
    return line.toString();
  }

  private static void add(StringBuilder line, String key, String value) {
    if (!line.isEmpty()) {
      line.append(' ');
    }
    line.append(key).append('=');
    if (!value.isEmpty() && value.chars().allMatch(AuditLog::isPlain)) {
      line.append(value);
      return;
    }
    line.append('"');
    value.chars().forEach(character -> quote(line, (char) character));
    line.append('"');
  }

  private static boolean isPlain(int character) {
    return character > ' '
        && character < 0x7f
        && character != '"'
        && character != '='
        && character != '\\';
  }

  private static void quote(StringBuilder line, char character) {
    if (character == '"' || character == '\\') {
      line.append('\\').append(character);
    } else if (Character.isISOControl(character)
        || Character.getType(character) == Character.LINE_SEPARATOR) {
      line.append(String.format(Locale.ROOT, "\\u%04x", (int) character));
    } else {
      line.append(character);
    }
  }
}
