package dev.ritsem.service.console.action;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The fields that a page sends with an action: a JSON object. */
record ActionBody(JsonNode json) {
  static ActionBody of(HttpCall call) {
    return new ActionBody(call.json());
  }

  /**
   * A text that is needed.
   *
   * @throws HttpException if it is missing
   */
  String text(String name) {
    return optionalText(name)
        .orElseThrow(() -> HttpException.badRequest("The field %s is missing.".formatted(name)));
  }

  /** Empty if it is missing or has no text. */
  Optional<String> optionalText(String name) {
    return Optional.of(json.path(name).asText("").strip()).filter(text -> !text.isEmpty());
  }

  /**
   * A whole number; empty if it is missing.
   *
   * @throws HttpException if it is something else
   */
  Optional<Integer> number(String name) {
    return optionalText(name)
        .map(text -> {
          try {
            return Integer.valueOf(text);
          } catch (NumberFormatException e) {
            throw HttpException.badRequest(
                "%s must be a whole number, not '%s'.".formatted(name, text));
          }
        });
  }

  /** The members of an object; those with the value null have none. */
  Map<String, @Nullable String> texts(String name) {
    Map<String, @Nullable String> texts = new LinkedHashMap<>();
    json.path(name)
        .properties()
        .forEach(field ->
            texts.put(
                field.getKey(), field.getValue().isNull() ? null : field.getValue().asText()));
    return texts;
  }
}
