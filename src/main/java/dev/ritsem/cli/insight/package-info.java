/**
 * The operator's commands: {@code top}, {@code tail}, {@code find}, {@code can-restart}, {@code
 * verify}, {@code drain} and {@code debug}. The answers come from {@link dev.ritsem.insight}, as
 * those of the console.
 *
 * <p>May use: as {@code cli}. Start reading at {@link dev.ritsem.cli.insight.InsightCommand}.
 */
@NullMarked
package dev.ritsem.cli.insight;

import org.jspecify.annotations.NullMarked;
