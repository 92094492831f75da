package dev.ritsem.broker.metadata.config;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.controller.ResultMessage;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link GroupConfigAlteration}.
 *
 * @param message explains the error to the client; may be null
 */
public record GroupConfigResult(String group, ErrorCode error, @Nullable String message) {
  public GroupConfigResult {
    message = ResultMessage.brief(message);
  }
}
