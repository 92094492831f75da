package upstream;

import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test that has several sets of parameters with the first one only. */
public final class FirstInvocation implements ExecutionCondition {
  private static final Pattern LATER = Pattern.compile("invocation:#(?!1])\\d+]");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return LATER.matcher(context.getUniqueId()).find()
        ? ConditionEvaluationResult.disabled("not the first invocation")
        : ConditionEvaluationResult.enabled("");
  }
}
